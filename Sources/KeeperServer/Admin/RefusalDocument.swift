import HTTPTypes
import Hummingbird
import KeeperConfiguration
import KeeperCore
import KeeperHTTP
import KeeperMessages
import KeeperRegistry

/// The answer to a change that was refused: the usual error, and what a form needs to show it.
struct RefusalDocument: Encodable {
    private struct Mistake: Encodable {
        /// Such as `can[1]`.
        let key: String
        let message: String
    }

    /// A body of 64 KB has room for thousands of mistakes.
    private static let maxProblems = 100

    private let errcode: Int
    private let errmsg: String
    private var problems: [Mistake]?
    /// True if `?force=true` would override the refusal.
    private var canForce: Bool?

    static func response(
        to request: ChangeRequest,
        refusedWith refusal: ChangeRefusal,
        in language: Language
    ) -> Response {
        func response(_ status: HTTPResponse.Status, _ message: Message, canForce: Bool? = nil) -> Response {
            let errcode = message.errcode ?? status.code
            let document = RefusalDocument(errcode: errcode, errmsg: message.sentence(in: language), canForce: canForce)
            return Response(json: document, status: status)
        }

        let item = request.item
        switch refusal {
        case .mistakes(let problems):
            return self.response(listing: problems, in: language)
        case .secretRefused(let failure):
            let mistake = (key: "secret", text: Message.newSecretRefused(cause: failure.message))
            return self.response(listing: [mistake], errcode: failure.errcode, in: language)
        case .secretUnchecked(let failure):
            return response(.badGateway, .secretUnchecked(cause: failure.message), canForce: true)
        case .notFound:
            return response(.notFound, .noSuchItem(like: item))
        case .definedInFile:
            return response(.conflict, .definedInFile(item))
        case .preconditionFailed:
            return response(.preconditionFailed, message(aboutFailedPreconditionOf: request))
        case .lastAdmin:
            return response(.conflict, .lastAdmin(item), canForce: true)
        case .tooManyKeys(let count):
            return response(.conflict, .tooManyKeys(item, count: count))
        case .full(let count):
            return response(.conflict, .directoryFull(count: count))
        case .storeUnavailable(let error):
            return response(.serviceUnavailable, .changeImpossible(cause: error.message))
        case .diskUnavailable(let error):
            return response(.serviceUnavailable, .changeImpossible(cause: error.diskMessage))
        case .unconfirmed:
            return response(.serviceUnavailable, .changeUnconfirmed)
        }
    }

    static func response(listing problems: [Problem], in language: Language) -> Response {
        let mistakes = problems.prefix(maxProblems).map { problem in
            (key: problem.keyPath, text: Localized(en: "\(problem.explanation)", zh: "\(problem.explanation)"))
        }
        return response(listing: mistakes, errcode: nil, in: language)
    }

    private static func response(
        listing mistakes: [(key: String, text: Localized)],
        errcode: Int?,
        in language: Language
    ) -> Response {
        let lines = mistakes.map { Localized(en: "\($0.key): \($0.text)", zh: "\($0.key)：\($0.text)") }
        let document = RefusalDocument(
            errcode: errcode ?? HTTPResponse.Status.badRequest.code,
            errmsg: Message.changeHasMistakes(lines).sentence(in: language),
            problems: mistakes.map { Mistake(key: $0.key, message: $0.text.text(in: language)) }
        )
        return Response(json: document, status: .badRequest)
    }

    private static func message(aboutFailedPreconditionOf request: ChangeRequest) -> Message {
        switch request.precondition {
        case .isNew: .alreadyExists(request.item)
        case .exists: .noSuchItem(like: request.item)
        case .hasVersion, nil: .changedMeanwhile
        }
    }
}
