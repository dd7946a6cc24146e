extension StatusPage {
    /// The page as a Mustache template for `StatusView`, with its words in pairs: `[[English|中文]]`.
    static let html = """
        <!doctype html>
        <html lang="{{language}}">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>{{headline}} · wxkeeper</title>
        <link rel="icon" href="data:,">
        <noscript><meta http-equiv="refresh" content="5"></noscript>
        <style>{{{style}}}</style>
        </head>
        <body>
        <header>
        <h1>wxkeeper</h1>
        <nav aria-label="[[Language|语言]]">
        {{#languages}}<a href="?language={{code}}" lang="{{code}}" hreflang="{{code}}"\
        {{#isChosen}} aria-current="true"{{/isChosen}}>{{name}}</a>
        {{/languages}}</nav>
        </header>
        \(main)
        <footer>[[Everything here is what this one node sees. The same for programs, and more of it:\
        |以上是本节点看到的情况。供程序读取、内容更完整的版本：]]
        <a href="status">/status</a>, <a href="history">/history</a>
        <p id="offline" role="status" data-words="[[This node does not answer. What stands here may be out of date.\
        |本节点没有响应，页面内容可能已经过时。]]"></p></footer>
        {{#mayOperate}}\(question){{/mayOperate}}
        <script>{{{script}}}</script>
        </body>
        </html>
        """

    /// What changes with the cluster.
    private static let main = """
        <main>
        <p class="seen">[[Seen by node|数据来自节点]] <b>{{name}}</b>[[, |，]]\
        <time datetime="{{now.iso}}">{{now.text}}</time></p>
        <p class="summary {{level}}" role="status">{{headline}}</p>
        <section class="change">
        <h2>[[Why the leader last changed|最近一次更换 leader 的原因]]</h2>
        <p class="reason">{{change.reason}}</p>
        <p class="more">{{change.ago}}{{#change.time}} · <time datetime="{{iso}}">{{text}}</time>{{/change.time}}</p>
        </section>
        <ul class="concerns" aria-label="[[What to do|需要处理]]">
        {{#concerns}}<li class="{{level}}"><p class="cause"><b>{{subject}}</b> {{cause}}</p>
        <p class="deed"><span>[[What to do|处理建议]]</span> {{deed}}</p></li>
        {{/concerns}}</ul>
        <dl class="facts">
        {{#facts}}<div><dt>{{label}}</dt><dd>{{value}}</dd></div>
        {{/facts}}</dl>
        \(apps)
        \(nodes)
        \(history)
        <section>
        <h2>[[Counters|计数器]]</h2>
        <dl class="facts small">
        {{#counters}}<div><dt>{{label}}</dt><dd>{{value}}</dd></div>
        {{/counters}}</dl>
        </section>
        </main>
        """

    /// What stands before an order.
    ///
    /// The answers are those of `/operate`, by their status.
    private static let question = """
        <dialog id="order" aria-labelledby="question" aria-describedby="effect" \
        data-answer403="[[This key may not do that.|这个密钥没有权限。]]" \
        data-answer404="[[Orders do not pass here, or the app is gone. Open a node's own page.\
        |操作请求无法从这里送达，或者这个应用已经删除。请直接打开节点自己的页面。]]" \
        data-answer409="[[No other node could take over.|没有可以接任的节点。]]" \
        data-answer421="[[Only the leader can do that, and this is another node. Open its own page:\
        |这项操作只能由 leader 执行，而本节点不是 leader。请打开 leader 的页面：]]" \
        data-answer429="[[Its token was replaced a short while ago. Try again later.|它的 token 刚刚换过，请过一会儿再试。]]" \
        data-answer502="[[WeChat refused the last request for a token.|最近一次获取 token 被微信拒绝。]]" \
        data-answer503="[[That is not possible right now. Try again in some seconds.|暂时无法执行，请几秒后重试。]]" \
        data-answer504="[[It has stepped down, but no other node has taken over.|它已经交出 leader，但还没有其他节点接任。]]" \
        data-answer="[[No answer that makes sense has come.|没有收到有效的响应。]]">
        <h2 id="question"></h2>
        <p id="effect"></p>
        <p id="answer" role="status"></p>
        <form method="dialog"><button value="no">[[Cancel|取消]]</button>
        <button id="confirm" type="button" class="main"></button></form>
        </dialog>
        """
}
