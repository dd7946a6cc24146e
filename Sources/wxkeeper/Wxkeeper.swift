import ArgumentParser
import Localization

struct Wxkeeper: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: Localized(
            en: "Manages WeChat access tokens for all your programs.",
            zh: "微信 access_token 中控服务。"
        ).translated,
        discussion: "WXKEEPER_APPID=wx… WXKEEPER_APPSECRET=… wxkeeper serve",
        version: "1.0.0-rc.1",
        subcommands: [
            ServeCommand.self,
            InitCommand.self,
            CheckCommand.self,
            ReloadCommand.self,
            KeygenCommand.self,
            ClientCommand.self,
            AppCommand.self,
            NodeCommand.self,
            StatusCommand.self,
            HistoryCommand.self,
            CallsCommand.self,
            UsageCommand.self,
            HealthCommand.self,
            TokenCommand.self,
            TicketCommand.self,
            RefreshCommand.self,
            ListenCommand.self,
            PushCommand.self,
            StepDownCommand.self,
            DrillCommand.self,
            AlarmCommand.self,
            ReleaseCommand.self,
            VersionCommand.self,
        ]
    )
}
