#if FUZZING
    import FoundationEssentials

    /// Writes the seeds for `FUZZ_TARGET` to the `FUZZ_CORPUS` directory, and runs libFuzzer on that target.
    ///
    /// All arguments are passed to libFuzzer. If no target is set, this lists the targets.
    @main enum Fuzzer {
        static let environment = ProcessInfo.processInfo.environment
        static let target = environment["FUZZ_TARGET"].flatMap(FuzzTarget.init)

        static func main() throws {
            guard environment["FUZZ_TARGET"] != nil else {
                print(FuzzTarget.allCases.map(\.rawValue).joined(separator: "\n"))
                return
            }
            guard let target else { fatalError("unknown FUZZ_TARGET; unset it to list the targets") }

            if let corpus = environment["FUZZ_CORPUS"] {
                for (index, seed) in target.seeds.enumerated() {
                    try Data(seed.utf8).write(to: URL(filePath: "\(corpus)/seed-\(index)"))
                }
            }

            var argumentCount = CommandLine.argc
            var arguments = unsafe CommandLine.unsafeArgv
            // SAFETY: These are the process's own arguments. libFuzzer exits the process when it finishes.
            _ = unsafe runDriver(&argumentCount, &arguments, testOneInput)
        }
    }

    /// See https://llvm.org/docs/LibFuzzer.html#using-libfuzzer-as-a-library.
    @_extern(c, "LLVMFuzzerRunDriver")
    private func runDriver(
        _ argumentCount: UnsafeMutablePointer<Int32>,
        _ arguments: UnsafeMutablePointer<UnsafeMutablePointer<UnsafeMutablePointer<CChar>?>>,
        _ testOneInput: @convention(c) (UnsafeRawPointer?, Int) -> Int32
    ) -> Int32

    @_cdecl("LLVMFuzzerTestOneInput")
    func testOneInput(_ start: UnsafeRawPointer?, _ count: Int) -> Int32 {
        // SAFETY: libFuzzer passes `count` bytes, which are copied here.
        let input = unsafe Array(UnsafeRawBufferPointer(start: start, count: count))
        Fuzzer.target?.run(input)
        return 0
    }
#endif
