import Testing

/// Real processes: three nodes, a Redis, the load balancer we ship, and a simulated WeChat that remembers everything.
///
/// Several clusters run side by side; see `turns`. Everything a test starts ends with it.
@Suite struct ClusterTests {}
