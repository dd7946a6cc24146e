import OrderedCollections

extension Sequence {
    /// Groups the elements that have equal keys, in linear time.
    ///
    /// Groups are ordered by first occurrence, and elements keep their relative order.
    package func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
        Array(OrderedDictionary<Key, [Element]>(grouping: self, by: key).values)
    }
}

extension Sequence where Element: Hashable {
    /// The first occurrence of each element, in order.
    package var withoutDuplicates: [Element] {
        OrderedSet(self).elements
    }
}
