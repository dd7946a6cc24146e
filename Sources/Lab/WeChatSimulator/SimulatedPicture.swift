/// The body of every download.
///
/// It starts like a JPEG and is not valid UTF-8.
package enum SimulatedPicture {
    /// The length is prime, so that reordering or duplicating a buffer in transit changes the picture.
    private static let blockLength = 65_521
    private static let jpegSignature: [UInt8] = [0xFF, 0xD8, 0xFF]

    /// The block that every picture repeats.
    static let block: [UInt8] = {
        let noise = (jpegSignature.count..<blockLength).map { UInt8($0 * $0 % blockLength % 256) }
        return jpegSignature + noise
    }()

    /// Returns the picture that the simulator sends when the `media_id` is `count`.
    package static func bytes(count: Int) -> [UInt8] {
        var picture: [UInt8] = []
        while picture.count < count {
            picture += block.prefix(count - picture.count)
        }
        return picture
    }
}
