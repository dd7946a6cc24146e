extension StatusPage {
    /// A button that asks first.
    private static let button = """
        <button type="button" data-path="{{path}}" data-body="{{body}}" data-question="{{question}}" \
        data-effect="{{effect}}">{{label}}</button>
        """

    /// One page of apps, those in trouble first, and the way to the others.
    static let apps = """
        <section>
        <h2 id="apps">[[Apps|应用]]</h2>
        {{#apps}}
        {{#areMany}}<form class="tools" role="search">
        <label>[[Search|搜索]] <input type="search" name="search" value="{{search}}" maxlength="100" \
        placeholder="[[appid or errcode|appid 或 errcode]]"></label>
        <label>[[Sort|排序]] <select name="sort">
        {{#orders}}<option value="{{value}}"{{#isChosen}} selected{{/isChosen}}>{{label}}</option>
        {{/orders}}</select></label>
        <button>[[Show|查看]]</button>
        </form>{{/areMany}}
        <div class="scroll" tabindex="0" role="region" aria-labelledby="apps"><table>
        <thead><tr><th>[[App|应用]]</th><th>[[State|状态]]</th><th class="number">[[Time left|剩余时间]]</th>\
        <th class="number wide">[[Fetched|取得时间]]</th><th class="number wide">[[Next try|下次获取]]</th>\
        <th class="number wide">[[Rotations|轮换次数]]</th><th class="wide">[[Fingerprint|指纹]]</th>\
        <th class="wide">[[Line|接口]]</th>\
        {{#mayOperate}}<th><span class="hidden">[[Orders|操作]]</span></th>{{/mayOperate}}\
        </tr></thead>
        <tbody>
        {{#rows}}<tr><th scope="row">{{appid}}</th><td class="state {{mark}}">{{state}}</td>\
        <td class="number">{{left}}\
        <progress max="{{lifeSeconds}}" value="{{leftSeconds}}" aria-hidden="true"></progress></td>\
        <td class="number wide">{{age}}</td><td class="number wide">{{next}}</td>\
        <td class="number wide">{{rotations}}</td><td class="code wide">{{fingerprint}}</td>\
        <td class="wide">{{line}}</td>\
        {{#mayOperate}}<td class="orders">{{#orders}}\(button){{/orders}}</td>{{/mayOperate}}</tr>
        {{/rows}}</tbody></table></div>
        <nav class="pages" aria-label="[[Pages of apps|应用翻页]]">
        {{#previous}}<a href="{{address}}" rel="prev">[[Previous|上一页]]</a>{{/previous}}
        <span>{{count}}</span>
        {{#next}}<a href="{{address}}" rel="next">[[Next|下一页]]</a>{{/next}}
        </nav>
        <p class="more wide">[[Rotations are the new tokens that this node has seen; the count restarts every 24 hours.\
        |轮换次数是本节点见到的新 token 数量，每 24 小时重新计数。]]</p>
        {{/apps}}
        </section>
        """

    /// All nodes, including those that are missing.
    static let nodes = """
        <section>
        <h2 id="nodes">[[Nodes|节点]]</h2>
        <div class="scroll" tabindex="0" role="region" aria-labelledby="nodes"><table>
        <thead><tr><th>[[Node|节点]]</th><th>[[State|状态]]</th><th class="wide">[[WeChat|微信]]</th>\
        <th class="wide">[[Address|地址]]</th><th class="number wide">[[Last seen|最近心跳]]</th>\
        {{#mayOperate}}<th><span class="hidden">[[Orders|操作]]</span></th>{{/mayOperate}}\
        </tr></thead>
        <tbody>
        {{#nodes}}<tr><th scope="row">{{name}}</th><td class="state {{mark}}">{{state}}</td><td class="wide">{{wechat}}</td>\
        <td class="wide">{{address}}</td><td class="number wide">{{lastSeen}}</td>\
        {{#mayOperate}}<td class="orders">{{#orders}}\(button){{/orders}}</td>{{/mayOperate}}</tr>
        {{/nodes}}</tbody></table></div>
        </section>
        """

    /// Who led, and what became of tokens.
    static let history = """
        <div class="history">
        <section>
        <h2 id="led">[[Who led|leader 变更记录]]</h2>
        <div class="scroll" tabindex="0" role="region" aria-labelledby="led"><table>
        <thead><tr><th>[[Time|时间]]</th><th>[[Node|节点]]</th><th>[[What happened|说明]]</th></tr></thead>
        <tbody>
        {{#terms}}<tr><td><time datetime="{{time.iso}}">{{time.text}}</time></td><th scope="row">{{subject}}</th>\
        <td class="story">{{story}}</td></tr>
        {{/terms}}</tbody></table></div>
        </section>
        <section>
        <h2 id="became">[[What became of tokens|token 更新记录]]</h2>
        <div class="scroll" tabindex="0" role="region" aria-labelledby="became"><table>
        <thead><tr><th>[[Time|时间]]</th><th>[[App|应用]]</th><th>[[What happened|说明]]</th></tr></thead>
        <tbody>
        {{#rotations}}<tr><td><time datetime="{{time.iso}}">{{time.text}}</time></td><th scope="row">{{subject}}</th>\
        <td class="story {{outcome}}">{{story}}</td></tr>
        {{/rotations}}</tbody></table></div>
        </section>
        </div>
        <p class="more">{{silence}}</p>
        """
}
