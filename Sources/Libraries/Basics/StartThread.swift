import Dispatch
import Glibc

/// Runs blocking work on a new, detached thread.
///
/// - Returns: false if the thread could not be started, for example because the process limit has been reached.
package func startThread(_ body: @escaping @Sendable () -> Void) -> Bool {
    // SAFETY: The work item carries the closure through C as a retained pointer. That reference is released exactly
    // once: by the new thread, or below if there is none.
    let work = unsafe Unmanaged.passRetained(DispatchWorkItem(block: body))
    let run: @convention(c) (UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? = { pointer in
        unsafe Unmanaged<DispatchWorkItem>.fromOpaque(pointer!).takeRetainedValue().perform()
        return nil
    }

    var thread = pthread_t()
    guard unsafe pthread_create(&thread, nil, run, work.toOpaque()) == 0 else {
        unsafe work.release()
        return false
    }
    pthread_detach(thread)
    return true
}
