/// Suggests the intended word for a misspelt one.
package enum Suggestion {
    /// Longer words get no suggestion, because the comparison takes quadratic time.
    private static let maxWordLength = 40

    /// Returns the known word that is closest to `word`, ignoring case and the difference between `_` and `-`.
    ///
    /// The match can be up to two edits away, or fewer if the words are short. Ties are broken alphabetically.
    package static func closest(to word: String, among known: some Sequence<String>) -> String? {
        guard word.utf8.count <= maxWordLength else { return nil }

        var closestWord: String?
        var closestDistance = Int.max
        for candidate in known.sorted() {
            let distance = editDistance(from: normalized(word), to: normalized(candidate))
            if distance < closestDistance {
                closestWord = candidate
                closestDistance = distance
            }
        }
        guard let closestWord else { return nil }

        let length = max(closestWord.count, word.count)
        let maxDistance = min(2, length / 2)
        return closestDistance <= maxDistance ? closestWord : nil
    }

    private static func normalized(_ word: String) -> [UInt8] {
        word.lowercased().utf8.map { $0 == UInt8(ascii: "_") ? UInt8(ascii: "-") : $0 }
    }

    /// Counts insertions, deletions, substitutions and adjacent transpositions (optimal string alignment distance).
    private static func editDistance(from source: [UInt8], to target: [UInt8]) -> Int {
        // `distances[i][j]` is the distance from the first `i` bytes of the source to the first `j` of the target.
        var distances = [Array(0...target.count)]
        for i in source.indices {
            var row = [i + 1]
            for j in target.indices {
                let substitution = distances[i][j] + (source[i] == target[j] ? 0 : 1)
                let deletion = distances[i][j + 1] + 1
                let insertion = row[j] + 1
                var distance = min(substitution, deletion, insertion)

                let isSwap = i > 0 && j > 0 && source[i] == target[j - 1] && source[i - 1] == target[j]
                if isSwap {
                    distance = min(distance, distances[i - 1][j - 1] + 1)
                }
                row.append(distance)
            }
            distances.append(row)
        }
        return distances[source.count][target.count]
    }
}
