/// What a person types after `wxkeeper init`.
struct NextSteps {
    /// The folder that was written, as it was named.
    var folder: String
    /// The user of the service that reads it; nil if whoever has written it starts the node.
    var service: String?

    /// How the node starts.
    var start: String {
        let configuration = "--config \(folder)/\(NodeFolder.configuration)"
        let commands =
            if let service {
                """
                  sudo -u \(service) wxkeeper check --live \(configuration)
                  sudo systemctl enable --now wxkeeper
                """
            } else {
                """
                  wxkeeper check --live \(configuration)
                  wxkeeper serve \(configuration)
                """
            }
        return "Ask Redis and WeChat, and start the node:\n\n\(commands)"
    }

    /// What else there is to do after the first node.
    func rest(_ answers: InitAnswers) -> String {
        let url = "--url http://\(answers.node.listen)"
        let asRoot = service == nil ? "" : "sudo "
        return """
            From another shell:

              \(asRoot)wxkeeper token \(answers.appid) \(url) --key-file \(folder)/shop.key
              \(asRoot)wxkeeper status --watch \(url) --key-file \(folder)/admin.key

            For a further node copy the folder to its machine, under the name first, and type there:

              \(asRoot)wxkeeper init --join first\(service == nil ? "" : " \(folder)")
            """
    }

    /// What is left to do after a further node.
    static func farewell(to copy: String) -> String {
        "If \(copy) was copied for this alone, remove it: it holds every secret of the cluster."
    }
}
