import RedisStore
import Testing

@testable import KeeperCore
@testable import KeeperHTTP
@testable import KeeperNode
@testable import WeChatAPI

/// The status page says in Chinese whatever other rooms say in English.
@Suite struct PhraseBookTests {
    private static let trouble = Trouble(errcode: 40164, summary: "WeChat refused with 40164: the system is busy")

    /// Every notice that the history remembers, with every cause that it may have.
    private static var notices: [Notice] {
        let holders = [nil, NodeName("b")]
        var notices = Notice.TermEnd.allCases.flatMap { end in holders.map { Notice.tookLease(7, from: $0, end) } }
        notices += [Notice.Resignation.leaving, .ordered, .cannotReachWeChat].map { .resigned(7, $0) }
        notices += [.lostLease(7), .diedEarly(AppID("wx1"), errcode: 40001), .storedLate(AppID("wx1"))]
        for app in [AppID("wx1"), AppID("wx1").ticket(.jsapi)] {
            notices += Cause.allCases.map { cause in
                let credential = Credential(
                    version: 1, epoch: 7, token: Token("t"), fingerprint: Fingerprint("1"), earlier: [],
                    life: .seconds(7200), fetchedAt: .origin, expiresAt: .never, line: .classic, cause: cause)
                return .fetched(app, credential, took: .zero)
            }
            notices += [true, false].map {
                .fetchFailed(app, .due, trouble, mayHaveRotated: $0, failures: 1, retryAfter: .seconds(3))
            }
        }
        return notices
    }

    /// Three English words in a row are a sentence that nobody has translated.
    private func isChinese(_ english: String) -> Bool {
        guard let chinese = PhraseBook.standard.chinese(english) else { return false }
        return chinese.firstMatch(of: /[a-z]{2,} [a-z]{2,} [a-z]{2,}/) == nil
    }

    @Test func everySentenceOfTheHistory_HasItsChinese() {
        for message in Self.notices.map(\.message) {
            for sentence in [message.text, message.reason].compactMap(\.self) {
                #expect(isChinese(sentence), "\(sentence)")
            }
        }
    }

    @Test func everyTroubleWithWeChat_HasItsChinese_AndADeed() {
        for (errcode, entry) in ErrorTable.entries {
            #expect(isChinese(entry.meaning), "\(errcode): \(entry.meaning)")
            #expect(!Advice.deed(on: errcode, .classic).english.isEmpty)
        }
    }

    @Test func ticketThatItsTokenDoesNotBring_HasItsChinese() throws {
        let reply = Array(#"{"errcode":40001,"errmsg":"invalid credential"}"#.utf8)
        guard case .refused(let refusal) = TicketReply.outcome(status: 200, body: reply, hiding: []) else {
            Issue.record("not refused")
            return
        }
        #expect(isChinese(refusal.trouble.summary))
    }

    @Test func everyWordOfASickRedis_HasItsChinese() {
        for refusal in StoreRefusal.all + [.noReplica] {
            #expect(isChinese(refusal.reason) && isChinese(refusal.remedy), "\(refusal)")
        }
    }

    @Test func strangeSentence_StaysAsItIs() {
        let words = "nobody has ever said this"
        #expect(PhraseBook.standard.phrase(words) == Phrase(words, words))
    }
}
