// Package wire implements the wire format of the original server, PyvServer: frames, messages and
// their encryption. Section numbers refer to docs/design/original-protocol.md.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with frame.go, and then codec.go.
//
// A connection carries length-prefixed frames (§1: [ReadFrame], [WriteFrame]). Nearly every frame
// holds a message (§3): a command list from the client or a reply list from the server. A message
// is packed between random padding, compressed, and encrypted once there is a session key
// ([Codec]). The client generates that key and sends it encrypted with the server's public key (§4:
// [SessionKey], [PublicKey], [PrivateKey]).
//
// # This encryption is weak
//
// It exists only for compatibility with the original's clients. Assume that an eavesdropper can
// read everything, including passwords, and that an active attacker can modify it:
//
//   - Every message of a session, in both directions, reuses the same key stream, so one guessed
//     message reveals the others.
//   - Nothing is authenticated. The ciphertext is malleable, and a man in the middle can substitute
//     their own public key.
//   - In the key stream that protects the session key, consecutive bytes share seven of their eight
//     bits.
//
// Use it only on loopback or inside a secure tunnel.
//
// # Limits
//
// All input is treated as hostile. A frame is at most [MaxFrame] bytes. A decompressed message is
// at most [MaxText] bytes and [record.MaxDepth] levels deep. The limits are enforced while reading,
// so no frame costs more than a few milliseconds or a small multiple of MaxText in memory.
// Decrypting a session key takes 0.1 ms with a 256-bit key and a few milliseconds with a 521-bit
// key. The server is responsible for rate-limiting that.
package wire
