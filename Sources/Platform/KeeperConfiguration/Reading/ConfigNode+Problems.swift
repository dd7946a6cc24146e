extension ConfigNode {
    /// Records an invalid value.
    ///
    /// `found` defaults to a description of the value.
    func reject(found: Found? = nil, allowed: Allowed) {
        let found = found ?? foundValue
        guard !hasValue, let variableName else {
            reject(.mismatch(found: found, allowed: allowed))
            return
        }

        // The value is missing, and a variable could supply it.
        if reader.file == nil {
            reader.errors.append(Problem(.missingVariable, source: variableName))
        } else {
            reject(.mismatch(found: found, allowed: allowed.orVariable(variableName)))
        }
    }

    /// Describes this value as invalid, without recording it.
    func mismatch(allowed: Allowed) -> Problem {
        Problem(.mismatch(found: foundValue, allowed: allowed), source: source, line: line, keyPath: keyPath)
    }

    /// Records an error at this key path.
    func reject(_ explanation: ProblemText) {
        reader.errors.append(Problem(explanation, source: source, line: line, keyPath: keyPath))
    }

    func warn(_ explanation: ProblemText) {
        reader.warnings.append(Problem(explanation, source: source, line: line, keyPath: keyPath))
    }

    /// Points out syntax in this value that we do not interpret, if there is any.
    func hint(at syntax: ForeignSyntax?) {
        guard let syntax else { return }
        reader.hints.append(Problem(syntax.explanation, source: source, line: line, keyPath: keyPath))
    }

    /// Rejects this key if it has a value.
    ///
    /// The error explains that the key requires `setting`.
    func forbid(requiring setting: String) {
        guard hasValue else { return }
        reject(found: .keyWithoutEffect, allowed: .only(with: setting))
    }

    /// This value, restricted to the configuration file.
    ///
    /// A value from the API is rejected and treated as omitted.
    var onlyInFile: ConfigNode {
        guard reader.isFromAPI else { return self }
        if hasValue {
            reject(found: .fileOnlyKey, allowed: .onlyInFile)
        }
        var omitted = self
        omitted.yaml = nil
        return omitted
    }

    /// Rejects this value if `text` has already appeared in the group.
    func requireUnique(_ text: String, among group: Reader.UniqueValue.Group) {
        // Empty text is the placeholder for a value that has already been rejected.
        guard !text.isEmpty else { return }

        let value = Reader.UniqueValue(text: text, group: group)
        if let earlierKeyPath = reader.uniqueValues[value] {
            reject(found: .duplicate(of: earlierKeyPath), allowed: .eachValueOnce)
        }
        reader.uniqueValues[value] = keyPath
    }

    /// Recursively rejects duplicate keys and keys that were never read.
    ///
    /// It skips lists and mappings from which no key was ever read. Such a value has either been rejected as a whole or
    /// been overridden by a variable.
    func rejectUnknownKeys() {
        if let items = yaml?.items, reader.knownKeys[pattern + "[]"] != nil {
            for (index, yaml) in items.enumerated() {
                item(at: index, yaml).rejectUnknownKeys()
            }
        }

        guard let entries = yaml?.entries, let knownKeys = reader.knownKeys[pattern] else { return }
        var seenKeys: Set<String> = []
        for entry in entries {
            if !knownKeys.contains(entry.key) {
                reject(unknown: entry, knownKeys: knownKeys)
            } else if seenKeys.contains(entry.key) {
                child(entry.key, entry.value).reject(found: .repeatedKey, allowed: .eachKeyOnce)
            } else {
                seenKeys.insert(entry.key)
                child(entry.key, entry.value).rejectUnknownKeys()
            }
        }
    }

    private func reject(unknown entry: YAML.Entry, knownKeys: [String]) {
        // The key is printed as part of the key path, so it must be printable and too short to be a secret.
        let isSafeToShow = entry.key.isName(limit: Self.minSecretLength - 1)
        let location = child(isSafeToShow ? entry.key : "…", entry.value)
        location.reject(found: .unknownKey(Self.quote(entry.key)), allowed: .oneOf(knownKeys, insteadOf: entry.key))
    }

    private var foundValue: Found {
        switch yaml?.content {
        case nil, .null: .nothing
        case .text(let text): .text(Self.quote(text))
        case .list(let items): .list(count: items.count)
        case .mapping: .mapping
        }
    }

    /// Shows text only if it is an appid or too short to be a secret, because a secret can be pasted anywhere.
    private static func quote(_ text: String) -> QuotedText {
        let length = text.unicodeScalars.count
        let isSafeToShow = length < minSecretLength || text.looksLikeAppID
        return isSafeToShow ? .shown(text) : .hidden(length: length)
    }
}
