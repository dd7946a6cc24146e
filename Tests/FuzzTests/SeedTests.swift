#if !FUZZING
    import Testing

    struct SeedTests {
        /// Starting from a rejected seed, the fuzzer would explore little beyond the error handling.
        @Test(arguments: FuzzTarget.allCases)
        func `every seed is accepted`(target: FuzzTarget) {
            for seed in target.seeds {
                #expect(target.run(Array(seed.utf8)), "\(seed)")
            }
        }
    }
#endif
