extension Value {
    /// Records that this value is not what is `allowed`; without `found`, the message describes what is written.
    func reject(found: Found? = nil, allowed: Allowed) {
        let found = found ?? whatIsWritten
        guard !isGiven, let variableName else {
            reject(.mismatch(found: found, allowed: allowed))
            return
        }

        // The value is missing, and a variable could supply it.
        if reader.file == nil {
            reader.mistakes.append(Problem(.missingVariable, source: variableName))
        } else {
            reject(.mismatch(found: found, allowed: allowed.orVariable(variableName)))
        }
    }

    /// Records a mistake at this place.
    func reject(_ explanation: ProblemText) {
        reader.mistakes.append(Problem(explanation, source: source, line: line, keyPath: keyPath))
    }

    func warn(_ explanation: ProblemText) {
        reader.warnings.append(Problem(explanation, source: source, line: line, keyPath: keyPath))
    }

    /// Rejects this key, if it is given, because it only makes sense with another setting.
    func forbid(without setting: String) {
        guard isGiven else { return }
        reject(found: .keyWithoutEffect, allowed: .only(with: setting))
    }

    /// Rejects this key if it was sent to the API; returns the value, or one that is left out in that case.
    var onlyInFile: Value {
        guard reader.isFromAPI else { return self }
        if isGiven {
            reject(found: .keyOfFile, allowed: .onlyInFile)
        }
        var leftOut = self
        leftOut.yaml = nil
        return leftOut
    }

    /// Rejects this value if `text` has appeared in its group before.
    func requireUnique(_ text: String, among group: Reader.UniqueValue.Group) {
        // Empty text is the placeholder for a value that has been rejected already.
        guard !text.isEmpty else { return }

        let value = Reader.UniqueValue(text: text, group: group)
        if let earlierKeyPath = reader.uniqueValues[value] {
            reject(found: .duplicate(of: earlierKeyPath), allowed: .eachValueOnce)
        }
        reader.uniqueValues[value] = keyPath
    }

    /// Rejects repeated keys and those that nothing has asked for, here and below.
    ///
    /// It does not enter a list or a mapping in which no key was ever asked for. Such a value has been rejected as a
    /// whole, or a variable has replaced it.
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
        // The key becomes part of the key path, so it must be neither a secret nor unprintable.
        let isSafeToShow = entry.key.isName(limit: Self.minSecretLength - 1)
        let place = child(isSafeToShow ? entry.key : "…", entry.value)
        place.reject(found: .unknownKey(Self.quote(entry.key)), allowed: .oneOf(knownKeys, insteadOf: entry.key))
    }

    private var whatIsWritten: Found {
        switch yaml?.content {
        case nil, .null: .nothing
        case .text(let text): .text(Self.quote(text))
        case .list(let items): .list(count: items.count)
        case .mapping: .mapping
        }
    }

    /// A secret can be pasted anywhere, so text is shown only if it is too short to be one, or is an appid.
    private static func quote(_ text: String) -> Quotation {
        let length = text.unicodeScalars.count
        let isSafeToShow = length < minSecretLength || text.looksLikeAppID
        return isSafeToShow ? .shown(text) : .hidden(length: length)
    }
}
