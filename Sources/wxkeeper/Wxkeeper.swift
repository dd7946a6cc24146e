internal import ArgumentParser

struct Wxkeeper: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "wxkeeper",
        abstract: "Keeps WeChat access tokens for many callers: one leader refreshes, every node serves.",
        version: Version.number,
        subcommands: [
            InitCommand.self, ServeCommand.self, DemoCommand.self, SimulateCommand.self, CheckCommand.self,
            StatusCommand.self, HistoryCommand.self, HealthCommand.self, TokenCommand.self, TicketCommand.self,
            RefreshCommand.self, StepDownCommand.self, ReleaseCommand.self, DrillCommand.self, KeygenCommand.self,
            VersionCommand.self,
        ]
    )
}
