package record

// Limits on untrusted input. They are validity rules, so changing one changes which records a
// network accepts.
const (
	// MaxRecord is the largest record in normal form, in bytes. It leaves
	// room in a 64 KiB ledger entry for the entry's own header.
	MaxRecord = 60 << 10

	// MaxDepth is how deep lists, tuples and dicts may nest. A record's own
	// dict is the first level and its PayLoad the second.
	MaxDepth = 32

	// MaxIntDigits is the maximum number of decimal digits in an integer, excluding the sign.
	MaxIntDigits = 1000

	// MaxJSON is the largest JSON text that [ParseJSON] and
	// [ParseJSONValue] read, in bytes. JSON may spell one character with
	// six bytes, so this is several times [MaxRecord].
	MaxJSON = 8 * MaxRecord

	// maxFloatText bounds the text of a packed float: the largest finite
	// double has 309 digits before the point, and six follow it.
	maxFloatText = len("-") + 309 + len(".") + 6

	// maxQuoted is how much of a value an error message quotes, in bytes.
	maxQuoted = 40
)

const (
	// DefaultStrength is the proof of work that original servers require of every record, in
	// trailing zero hex digits (docs/design/original-protocol.md §6).
	DefaultStrength = 4

	// MaxStrength is the number of hex digits in a SHA-256 digest.
	MaxStrength = 64

	// NonceSize is the length of _PowRand as [Minter] writes it, in bytes.
	NonceSize = 12
)
