#if !FUZZING
    import Testing

    struct SeedTests {
        /// From a seed that is rejected, the fuzzer would explore little more than the error handling.
        @Test(arguments: FuzzTarget.allCases)
        func everySeedIsAccepted(target: FuzzTarget) {
            for seed in target.seeds {
                #expect(target.run(Array(seed.utf8)), "\(seed)")
            }
        }
    }
#endif
