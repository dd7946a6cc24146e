import Basics

/// A place in the configuration, such as `apps[1].api`, and whatever is written there.
///
/// The reading methods return nil if the value is left out or wrong, and record the mistake in the `Reader`.
struct Value {
    let reader: Reader
    /// The file or the variable that the value comes from.
    var source: String
    /// Nil if the key is left out.
    var yaml: YAML?
    /// For a key that is left out, the line of its section.
    var line: Int?
    var path = ""
    /// The path without indices, such as `apps[].api`.
    var pattern = ""
    var isRequired = false
    /// The variable that can stand in for this key.
    var variableName: String?

    var isGiven: Bool { if case .null = yaml?.content ?? .null { false } else { true } }
    var isMapping: Bool { if case .mapping = yaml?.content { true } else { false } }
    var isFromVariable: Bool { source == variableName }
    /// The text before `${NAME}` is replaced.
    var written: String? { if case .text(let text) = yaml?.content { text } else { nil } }

    /// The same value, for which being left out is a mistake.
    var required: Value {
        var copy = self
        copy.isRequired = true
        return copy
    }

    /// The same value, which may be left out but not left blank: that would silently lift a restriction.
    var notBlank: Value { yaml == nil ? self : required }

    // MARK: Sections and lists

    /// The value of a key; only keys that are asked for count as known.
    subscript(key: String) -> Value {
        if reader.knownKeys[pattern]?.contains(key) != true { reader.knownKeys[pattern, default: []].append(key) }
        if case .mapping(let entries) = yaml?.content { return child(key, entries.first { $0.key == key }?.value) }
        if isGiven { reject(allowed: ("key: value, with a space after the colon", "键: 值（冒号后面要有空格）")) }
        return child(key, nil)
    }

    /// The value of a key, unless the variable is set and not empty.
    subscript(key: String, or name: String?) -> Value {
        var value = self[key]
        if let variable = name.map(value.variable), variable.isGiven { return variable }
        value.variableName = name
        return value
    }

    /// The value of a variable, to be reported under this key path.
    func variable(_ name: String) -> Value {
        let text = reader.variable(name)?.trimmed ?? ""
        let yaml = text.isEmpty ? nil : YAML(content: .text(text))
        return Value(reader: reader, source: name, yaml: yaml, path: path, pattern: pattern, variableName: name)
    }

    func list(limit: Int = 100, mayBeEmpty: Bool = true) -> [Value] {
        let least = mayBeEmpty ? 0 : 1
        guard case .list(let items) = yaml?.content, (least...limit).contains(items.count) else {
            if isGiven || !mayBeEmpty && yaml != nil {
                reject(
                    allowed: (
                        "a list of \(least) to \(limit) items, such as [a, b]", "\(least) 到 \(limit) 项的列表，例如 [a, b]"
                    )
                )
            }
            return []
        }
        return items.enumerated().map(item)
    }

    func item(_ index: Int, _ yaml: YAML?) -> Value {
        Value(
            reader: reader,
            source: source,
            yaml: yaml,
            line: yaml?.line,
            path: "\(path)[\(index)]",
            pattern: pattern + "[]"
        ).required
    }

    private func child(_ key: String, _ yaml: YAML?) -> Value {
        let step = path.isEmpty ? key : "." + key
        return Value(
            reader: reader,
            source: source,
            yaml: yaml,
            line: yaml?.line ?? line,
            path: path + step,
            pattern: pattern + step
        )
    }

    // MARK: Plain values

    /// Replaces `${NAME}` and converts the text; `convert` returns nil for text that is not `allowed`.
    func read<Result>(_ allowed: @autoclosure () -> Words, _ convert: (String) -> Result?) -> Result? {
        if let written {
            guard let text = isFromVariable ? written : substituting(written) else { return nil }
            if let result = convert(text) { return result }
        }
        if isGiven || isRequired { reject(allowed: allowed()) }
        return nil
    }

    func name(punctuation: String = "._-") -> String? {
        read(("up to 64 letters, digits and \(punctuation)", "字母、数字和 \(punctuation)，最多 64 个字符")) {
            $0.isName(punctuation: punctuation) ? $0 : nil
        }
    }

    func word(of words: [String]) -> String? {
        read(Problem.offering(words, for: written ?? "")) { words.contains($0) ? $0 : nil }
    }

    func choice<Choice: RawRepresentable<String>>(of choices: [Choice]) -> Choice? {
        word(of: choices.map(\.rawValue)).flatMap(Choice.init)
    }

    func flag() -> Bool? { word(of: ["true", "false"]).map { $0 == "true" } }

    func duration(in range: ClosedRange<Duration>, orZero: Bool = false) -> Duration? {
        let (low, high) = ((orZero ? "0s, " : "") + range.lowerBound.text, range.upperBound.text)
        return read(("\(low) to \(high), with a unit (ms, s, m, h)", "\(low) 到 \(high)，要带单位（ms、s、m、h）")) { text in
            Duration(text: text).flatMap { range.contains($0) || orZero && $0 == .zero ? $0 : nil }
        }
    }

    func networks(mayBeEmpty: Bool = true) -> [Network] {
        list(mayBeEmpty: mayBeEmpty).compactMap {
            $0.read(("an IP address or a network, such as 10.1.0.0/16", "IP 地址或网段，例如 10.1.0.0/16")) { Network($0) }
        }
    }

    /// An HTTP URL to which a path can be appended.
    func baseURL(_ allowed: Words, where isAllowed: (HTTPURL) -> Bool) -> String? {
        read(allowed) { text in
            guard let url = try? HTTPURL(text), !text.contains("?"), isAllowed(url) else { return nil }
            return text.hasSuffix("/") ? String(text.dropLast()) : text
        }
    }

    /// Reads the file at this path.
    func file(limit: Int, isSecret: Bool) -> SmallFile? {
        let allowed = (
            "the path of a readable file, absolute or relative to the configuration", "可读文件的路径，相对路径从配置文件所在目录算起"
        )
        guard let path = read(allowed, reader.resolve) else { return nil }
        do {
            let file = try SmallFile(path: path, limit: limit)
            if isSecret, file.isPublic {
                warn(
                    "every user can read this file; chown it to the user that runs wxkeeper, then chmod 400 it",
                    "所有用户都能读这个文件；请先用 chown 把属主改为运行 wxkeeper 的用户，再执行 chmod 400"
                )
            }
            if let denial = reader.denial(ofReading: path) { reject(denial.english, denial.chinese) }
            return file
        } catch {
            reject(found: error.words, allowed: allowed)
            return nil
        }
    }

    // MARK: Variables

    /// The value of a variable that the file names.
    func lookUp(_ name: String) -> String? {
        if let text = reader.variable(name) { return text }
        // Somebody may have written the secret where the name belongs.
        let isName = name.isName(punctuation: "_") && name == name.uppercased()
        let shown = isName && name.split(separator: "_").allSatisfy { $0.count < Self.shortestSecret } ? name : "…"
        reject(
            found: ("the unset variable \(shown)", "环境变量 \(shown) 未设置"),
            allowed: ("a variable that is set", "已设置的环境变量")
        )
        return nil
    }

    /// Replaces `${NAME}`; what a variable brings is data, so it is percent-encoded in a URL's login and query.
    private func substituting(_ text: String) -> String? {
        guard text.utf8.count <= 4096 else {
            reject(allowed: ("at most 4096 bytes", "最多 4096 字节"))
            return nil
        }
        guard text.utf8.contains(UInt8(ascii: "$")) else { return text }
        var (result, rest) = ("", text[...])
        while let start = rest.firstRange(of: "${") {
            let before = rest[..<start.lowerBound]
            result += before
            rest = rest[start.upperBound...]
            if before.last == "$" {
                result += "{"
                continue
            }
            guard let end = rest.firstIndex(of: "}") else {
                reject(
                    found: ("${ without }", "${ 后面缺少 }"),
                    allowed: ("${NAME}, or $${ for a literal ${", "${NAME}；要表示 ${ 本身请写 $${")
                )
                return nil
            }
            guard let value = lookUp(String(rest[..<end])) else { return nil }
            rest = rest[end...].dropFirst()
            let needsEncoding = result.contains("://") && (rest.contains("@") || result.contains("?"))
            result += needsEncoding ? value.percentEncoded() : value
        }
        return result + rest
    }

    // MARK: Mistakes

    func reject(found: Words? = nil, allowed: Words) {
        if !isGiven, let variableName, reader.file == nil {
            let words = ("not set; set it, or use --config FILE", "未设置；请设置该环境变量，或用 --config 指定配置文件")
            return reader.problems.append(Problem(source: variableName, words))
        }
        var allowed = allowed
        if !isGiven, let variableName {
            allowed = ("\(allowed.english); or set \(variableName)", "\(allowed.chinese)；也可以设置 \(variableName)")
        }
        reader.problems.append(
            Problem(source: source, line: line, keyPath: path, found: found ?? shown, allowed: allowed)
        )
    }

    /// Records a mistake that is not in the value as it is written.
    func reject(_ english: String, _ chinese: String) {
        reader.problems.append(Problem(source: source, line: line, keyPath: path, (english, chinese)))
    }

    func warn(_ english: String, _ chinese: String) {
        reader.warnings.append(Problem(source: source, line: line, keyPath: path, (english, chinese)))
    }

    /// Rejects this key, if it is given, because it only makes sense with another setting.
    func forbid(without setting: String) {
        guard isGiven else { return }
        reject(
            found: ("a key that has no effect here", "该配置项在这里不起作用"),
            allowed: ("only with \(setting)", "与 \(setting) 一起使用")
        )
    }

    func requireUnique(_ text: String, among group: String) {
        guard !text.isEmpty, let first = reader.firstUses.updateValue(path, forKey: "\(group) \(text)") else { return }
        reject(found: ("the same as in \(first)", "与 \(first) 重复"), allowed: ("each value once", "互不相同的值"))
    }

    /// Rejects repeated keys and those that nothing has asked for, here and below.
    func rejectUnknownKeys() {
        if case .list(let items) = yaml?.content, reader.knownKeys[pattern + "[]"] != nil {
            for (index, yaml) in items.enumerated() { item(index, yaml).rejectUnknownKeys() }
        }
        guard case .mapping(let entries) = yaml?.content, let known = reader.knownKeys[pattern] else { return }
        var seen: Set<String> = []
        for (key, yaml) in entries {
            if !known.contains(key) {
                let shown = Problem.quoting(key)
                child(key.isName(limit: Self.shortestSecret - 1) ? key : "…", yaml).reject(
                    found: ("an unknown key, \(shown.english)", "未知的配置项 \(shown.chinese)"),
                    allowed: Problem.offering(known, for: key)
                )
            } else if seen.insert(key).inserted {
                child(key, yaml).rejectUnknownKeys()
            } else {
                child(key, yaml).reject(found: ("this key again", "重复的配置项"), allowed: ("each key once", "每项只写一次"))
            }
        }
    }

    private var shown: Words {
        switch yaml?.content ?? .null {
        case .null: ("nothing", "未填写")
        case .text(let text): (Problem.quoting(text).english, "不能填 " + Problem.quoting(text).chinese)
        case .list(let items): ("a list of \(items.count)", "写成了 \(items.count) 项的列表")
        case .mapping: ("a mapping", "写法不对")
        }
    }
}

extension String {
    /// Whether this consists of ASCII letters, digits and `punctuation`; by default, the rule for nodes and clients.
    package func isName(punctuation: String = "._-", limit: Int = 64) -> Bool {
        (1...limit).contains(utf8.count) && utf8.allSatisfy { $0.isAlphanumeric || punctuation.utf8.contains($0) }
    }
}
