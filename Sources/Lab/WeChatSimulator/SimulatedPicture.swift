/// The body of every download.
///
/// It starts like a JPEG and is not valid UTF-8.
package enum SimulatedPicture {
    /// A prime, so that a buffer that is swapped or repeated on the way changes the picture.
    private static let blockLength = 65_521
    private static let jpegSignature: [UInt8] = [0xFF, 0xD8, 0xFF]

    /// A picture repeats this block.
    static let block: [UInt8] = {
        let noise = (jpegSignature.count..<blockLength).map { UInt8($0 * $0 % blockLength % 256) }
        return jpegSignature + noise
    }()

    /// The picture that the simulator sends for the `media_id` `count`.
    package static func bytes(count: Int) -> [UInt8] {
        var picture: [UInt8] = []
        while picture.count < count {
            picture += block.prefix(count - picture.count)
        }
        return picture
    }
}
