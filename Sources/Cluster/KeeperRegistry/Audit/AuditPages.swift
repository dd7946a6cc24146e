/// One section of the audit trail, oldest first, in pages.
///
/// Readers always hold a snapshot of the registry, so a change has to copy whatever it writes to. With pages, that is
/// only the first and the last page, and the snapshots share the rest.
struct AuditPages: Sendable {
    struct Item {
        let position: AuditTrail.Position
        let entry: RegistryEntry
    }

    static let pageCapacity = 128

    /// No page is empty.
    private(set) var pages: [[Item]] = []
    private(set) var count = 0

    var oldest: Item? { pages.first?.first }
    var newest: Item? { pages.last?.last }

    subscript(position: AuditTrail.Position) -> RegistryEntry? {
        guard let (page, index) = place(of: position), pages[page].indices.contains(index) else { return nil }
        let item = pages[page][index]
        return item.position == position ? item.entry : nil
    }

    /// Adds an entry, or returns false if its position is taken.
    mutating func insert(_ entry: RegistryEntry, at position: AuditTrail.Position) -> Bool {
        guard self[position] == nil else { return false }
        count += 1

        let item = Item(position: position, entry: entry)
        guard let (page, index) = place(of: position) else {
            pages = [[item]]
            return true
        }
        pages[page].insert(item, at: index)
        if pages[page].count > Self.pageCapacity {
            let half = Self.pageCapacity / 2
            pages.insert(Array(pages[page][half...]), at: page + 1)
            pages[page] = Array(pages[page][..<half])
        }
        return true
    }

    /// Deletes the oldest entry, which must exist.
    mutating func removeOldest() -> Item {
        count -= 1
        let item = pages[0].removeFirst()
        if pages[0].isEmpty {
            pages.removeFirst()
        }
        return item
    }

    /// Where the position is or belongs, or nil if there are no pages.
    private func place(of position: AuditTrail.Position) -> (page: Int, index: Int)? {
        guard !pages.isEmpty else { return nil }
        let page = max(0, pages.countOfLeading { $0[0].position <= position } - 1)
        return (page, pages[page].countOfLeading { $0.position < position })
    }
}

extension Array {
    /// Counts by binary search, so all matching elements must come before all others.
    fileprivate func countOfLeading(where matches: (Element) -> Bool) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if matches(self[middle]) {
                low = middle + 1
            } else {
                high = middle
            }
        }
        return low
    }
}
