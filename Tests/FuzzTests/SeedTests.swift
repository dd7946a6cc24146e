#if !FUZZING
    import Testing

    struct SeedTests {
        /// If a seed were rejected, the fuzzer would mostly exercise error handling.
        @Test(arguments: FuzzTarget.allCases)
        func `every seed is accepted`(target: FuzzTarget) {
            for seed in target.seeds {
                #expect(target.run(Array(seed.utf8)), "\(seed)")
            }
        }
    }
#endif
