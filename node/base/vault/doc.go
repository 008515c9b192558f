// Package vault stores personal data: the identities of the voters, donors and recipients that the
// ledger knows only by random IDs. The vault is an encrypted directory next to the ledger and
// exists only on the authority's node. Nothing from it is published except salted hash commitments
// and individually revealed entries.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with vault.go, and then entry.go.
//
// # Entries
//
// An [Entry] is a [Person] under a random ID, for one ballot or book. Someone who votes in two
// ballots has two entries, which cannot be linked outside the vault. Entries are immutable, because
// the published commitment covers their bytes. A change of name or address needs a new entry.
// Only the entries of the [MemberList], which are never published, are replaced when they change.
//
// # Commitment
//
// The published commitment is the SHA-256 of
//
//	"pyvnode/vault/1\n"   16 bytes
//	the network           32 bytes, the SHA-256 of its genesis document
//	the ID                16 bytes
//	the salt              32 bytes, random
//	the person            canonical bytes, to the end
//
// The canonical bytes are an RFC 8785 JSON object of the person's non-empty fields, all strings,
// sorted by name, in UTF-8 and without white space. The strings are in Unicode NFC and have no
// control characters, so only '"' and '\' are escaped. The salt makes the commitment hiding:
// without it, even trying every name reveals nothing.
//
// A [Revelation] opens a commitment: it is an entry with its salt. Anyone can recompute the
// commitment from it and compare that with the published one, without the vault or this program.
//
// # Key
//
// The vault uses envelope encryption. A [Key] is either a passphrase, stretched with argon2id (the
// second recommended option of RFC 9106: 64 MiB, 3 passes, 4 lanes), or a separately stored file of
// 32 random bytes, expanded with HKDF-SHA256. The result wraps a random data key, which is new for
// every file written. Encryption is XChaCha20-Poly1305.
//
// # On disk
//
// The directory holds
//
//	sealed      the entries: two header lines, then one encrypted frame per write
//	mark.json   the number of acknowledged writes, to detect a rollback to an older copy
//	sum.json    checksums, with which backups check the vault without its key
//	sealed.old  the previous sealed file after a rewrite, until it has been overwritten
//	outbox*     email that was sent or waits, with its codes; see [Outbox]
//	codes*      the codes of the voting cards that the console made
//	recovery    the wrapping key, encrypted with the recovery key
//	files/      receipts, each encrypted with a key that its entry holds; see [NewFile]
//	lock        an empty file, locked during each write
//
// docs/design/formats.md specifies the formats. A write appends a frame and syncs it. [Vault.Forget] and
// [Vault.Rotate] write a new file with a new data key, rename it over the old one and overwrite the
// old one's content. Writes are atomic with respect to crashes. Any number of processes may share a
// vault: each write takes the lock, reads the frames that others have added, and then appends its
// own.
//
// # Preventing leaks
//
// File names reveal nothing, and frames are padded, so sizes reveal little beyond the number of
// entries. Errors name fields but never quote their values. A [Person], a [Key] and a [Salt] print
// as "[private]", and an [Entry] as its ID. Opening a vault disables core dumps for the process.
// [Vault.Close] zeroes the decrypted data in memory, but not copies returned to callers or pages
// that were swapped out.
package vault
