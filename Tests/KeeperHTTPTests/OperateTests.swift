import HTTPTypes
import KeeperCore
import Testing

@testable import KeeperHTTP

@Suite struct OperateTests {
    @Test func operatorsRefresh_ShowsTheTokenOnlyToReaders() async throws {
        let provider = FakeProvider()
        provider.change {
            $0.answer = .example("NEW")
        }
        let reply = try await provider.ask(.post, "/operate/refresh", as: "operator", body: #"{"appid":"wx1"}"#)
        #expect(reply.status == 200)
        #expect(try reply.string("fingerprint") == Credential.example("NEW").fingerprint.rawValue)
        #expect(try reply.bool("refreshed") == true)
        #expect(!reply.text.contains("NEW"))
        #expect(provider.asked == [.init(app: AppID("wx1"), reason: .order, isForwarded: false)])

        let admin = try await provider.ask(.post, "/operate/refresh", as: "admin", body: #"{"appid":"wx1"}"#)
        #expect(try admin.string("access_token") == "NEW")
    }

    @Test(arguments: [
        (
            StepDownOutcome.handedOver(to: NodeName("b"), 8, gap: .milliseconds(12)), 200,
            #""epoch":8,"gap_ms":12,"leader":"b""#
        ),
        (.notLeader(.example("b", address: "http://b"), 8), 421, #""address":"http://b","epoch":8,"errcode":421"#),
        (.notLeader(nil, 8), 421, "knows of no leader"), (.noPeer, 409, "no other node"),
        (.timedOut, 504, "stepped down"),
    ])
    func stepDown_SaysWhatCameOfIt(outcome: StepDownOutcome, status: Int, text: String) async throws {
        let provider = FakeProvider()
        provider.change { $0.stepDown = outcome }
        let reply = try await provider.ask(.post, "/operate/step-down", as: "operator")
        #expect(reply.status == status && reply.text.contains(text))
        #expect(provider.notes.isEmpty == (400..<500).contains(status), "the history only has what was done")
    }
}
