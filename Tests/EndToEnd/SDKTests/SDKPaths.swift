import FoundationEssentials
import TestSupport
import Testing

/// The locations of the SDKs and the test programs.
enum SDKPaths {
    /// The directory where `install-sdks.sh` put the SDKs, or an empty string if `WXKEEPER_SDKS` is not set.
    static let installation = ProcessInfo.processInfo.environment["WXKEEPER_SDKS"] ?? ""
    static let python = installation + "/bin/python3"
    static let prometheus = repositoryPath + "/.build/prometheus/prometheus"
    static let programs = repositoryPath + "/Tests/EndToEnd/SDKTests/Programs"
    /// The classes that the SDK guide tells users to copy.
    static let examples = repositoryPath + "/docs/examples"
}

extension Trait where Self == ConditionTrait {
    static var needsSDKs: Self {
        .enabled(
            if: !SDKPaths.installation.isEmpty,
            "run deploy/dev/install-sdks.sh FOLDER and set WXKEEPER_SDKS=FOLDER"
        )
    }
}
