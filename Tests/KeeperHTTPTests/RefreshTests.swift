import HTTPTypes
import KeeperCore
import Testing

@testable import KeeperHTTP

@Suite struct RefreshTests {
    private let body = #"{"appid":"wx1","access_token":"OLD"}"#

    private func answering(_ answer: RefreshAnswer) -> FakeProvider {
        let provider = FakeProvider.withToken()
        provider.change { $0.answer = answer }
        return provider
    }

    @Test func refresh_BringsTheNewToken() async throws {
        let provider = answering(.example("NEW"))
        let reply = try await provider.ask(.post, "/token/refresh", as: "shop", body: body)
        #expect(reply.status == 200)
        #expect(try reply.string("access_token") == "NEW")
        #expect(try reply.bool("refreshed") == true)
        #expect(try reply.json["still_valid"] == nil)
        #expect(try #require(try reply.int("expires_in")) > 3500)
        #expect(reply.header("X-Wxkeeper-Epoch") == "7")
        #expect(provider.asked == [.init(app: AppID("wx1"), reason: .report(of: "OLD"), isForwarded: false)])
    }

    @Test func refreshOfALivingToken_SaysSo() async throws {
        let reply = try await answering(.example("TOKEN", refreshed: false, stillValid: true))
            .ask(.post, "/token/refresh", as: "shop", body: body)
        #expect(try reply.bool("refreshed") == false)
        #expect(try reply.bool("still_valid") == true)
    }

    @Test func appid_MayBeLeftOut() async throws {
        let provider = answering(.example("NEW"))
        #expect(
            try await provider.ask(.post, "/token/refresh", as: "shop", body: #"{"access_token":"OLD"}"#).status == 200)
    }

    @Test func tokenThatHasExpiredMeanwhile_IsNotHandedOut() async throws {
        let provider = answering(.example("TOKEN", refreshed: false))
        provider.change { $0.readings[AppID("wx1")] = TokenReading.none }
        #expect(try await provider.ask(.post, "/token/refresh", as: "shop", body: body).status == 503)
    }

    /// While the leader backs off, it answers with its last failure and does not ask WeChat.
    @Test func rememberedFailure_IsCalledTheLastAttempt() async throws {
        let trouble = Trouble(errcode: 40164, summary: "invalid ip")
        let forced = #"{"grant_type":"client_credential","appid":"wx1","secret":"shop-key","force_refresh":true}"#
        for answer in [RefreshAnswer.refused(trouble, retryAfter: .zero), .unreachable(trouble, retryAfter: .zero)] {
            for (path, body) in [("/token/refresh", body), ("/cgi-bin/stable_token", forced)] {
                let reply = try await answering(answer).ask(.post, path, as: "shop", body: body)
                #expect(reply.text.contains("the last attempt") && reply.text.contains("invalid ip"))
            }
        }
    }

    @Test func appThatThisNodeDoesNotKeep_Is404() async throws {
        let body = #"{"appid":"wx9","access_token":"OLD"}"#
        #expect(try await answering(.unknownApp).ask(.post, "/token/refresh", as: "admin", body: body).status == 404)
    }

    @Test(arguments: [
        (RefreshAnswer.tooSoon(retryAfter: .milliseconds(9001)), 429, 429, "10"),
        (.refused(Trouble(errcode: 40164, summary: "invalid ip"), retryAfter: .seconds(60)), 502, 40164, "60"),
        (.refused(Trouble(summary: "no sense"), retryAfter: .zero), 502, 502, "1"),
        (.unreachable(Trouble(summary: "timed out"), retryAfter: .seconds(5)), 503, 503, "5"),
        (.noLeader, 503, 503, "1"), (.timedOut, 503, 503, "1"), (.tooManyWaiting, 503, 503, "1"),
        (.unknownApp, 503, 503, "1"),
    ])
    func everyFailure_HasItsStatusCodeAndPause(
        answer: RefreshAnswer, status: Int, errcode: Int, pause: String
    ) async throws {
        let reply = try await answering(answer).ask(.post, "/token/refresh", as: "shop", body: body)
        #expect(reply.status == status)
        #expect(try reply.int("errcode") == errcode)
        #expect(try reply.string("errmsg")?.isEmpty == false)
        #expect(reply.header("Retry-After") == pause)
    }

    @Test(arguments: [
        "", "no JSON", "[]", #"{"appid":"wx1"}"#, #"{"appid":"wx1","access_token":""}"#,
        #"{"appid":"wx1","access_token":5}"#,
    ])
    func bodyWithoutToken_IsRefused(body: String) async throws {
        let provider = FakeProvider()
        let reply = try await provider.ask(.post, "/token/refresh", as: "shop", body: body)
        #expect(reply.status == 400)
        #expect(try reply.int("errcode") == 400)
        #expect(provider.asked.isEmpty)
    }

    @Test func tokenOrBodyTooLong_IsRefused() async throws {
        let provider = FakeProvider()
        func body(_ length: Int) -> String {
            #"{"appid":"wx1","access_token":""# + String(repeating: "x", count: length) + #""}"#
        }
        #expect(try await provider.ask(.post, "/token/refresh", as: "shop", body: body(8193)).status == 400)
        let tooLong = try await provider.ask(.post, "/token/refresh", as: "shop", body: body(17_000))
        #expect(tooLong.status == 413)
        #expect(tooLong.header("Connection") == "close")
        #expect(provider.asked.isEmpty)
    }

    @Test func errorMessages_NeverRepeatTheToken() async throws {
        let reply = try await FakeProvider().ask(
            .post, "/token/refresh", as: "shop", body: #"{"appid":"wx9","access_token":"SECRET-TOKEN"}"#)
        #expect(reply.status == 403)
        #expect(!reply.text.contains("SECRET-TOKEN"))
    }
}
