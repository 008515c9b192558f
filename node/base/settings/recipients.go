package settings

import (
	"errors"
	"io"
	"regexp"
	"strings"

	"filippo.io/age"
)

// ErrPrivateKey reports a private key where a public key, a file name or another value is expected.
var ErrPrivateKey = errors.New("this is the private key of a backup, which does not belong here")

// HasPrivateKey reports whether text contains an age private key, and so must never be quoted.
func HasPrivateKey(text string) bool { return privateKey.MatchString(text) }

var privateKey = regexp.MustCompile(`(?i)SECRET-KEY-(PQ-)?1[0-9A-Z]{16}`)

// ParseRecipients parses age public keys. Unlike age's, its error never quotes the input, which may be
// a private key.
func ParseRecipients(in io.Reader) ([]age.Recipient, error) {
	//lint:ignore SA1019 The recipients that users have saved are not post-quantum.
	all, err := age.ParseRecipients(in)
	if err != nil {
		return nil, errors.New("malformed recipient: each line must be a whole public key that begins with age1")
	}
	return all, nil
}

func checkRecipient(text string) error {
	_, err := ParseRecipients(strings.NewReader(text))
	return err
}

func checkRecipients(texts []string) error {
	all, err := ParseRecipients(strings.NewReader(strings.Join(texts, "\n")))
	if err != nil {
		return err
	}
	return CheckRecipients(all)
}

// CheckRecipients rejects age recipients that cannot be combined, such as a mix of post-quantum and
// classical keys.
func CheckRecipients(all []age.Recipient) error {
	_, err := age.Encrypt(io.Discard, all...)
	return err
}
