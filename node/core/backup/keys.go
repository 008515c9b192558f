package backup

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"filippo.io/age"
	"filippo.io/age/armor"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"pyvnode/node/base/problem"
)

const (
	// maxWorkFactor is the scrypt cost that age encrypts with (256 MiB). By default, age would let
	// a file demand 4 GiB.
	maxWorkFactor = 18
	maxAgeHeader  = 1 << 20 // bytes; a recipient takes 100 to 1,600
	// passphraseStanza starts the second line of a passphrase-encrypted age file.
	passphraseStanza = "\n-> scrypt "
)

var (
	errWrongKey = problem.New(problem.ClassDenied, "wrong-key", "wrong passphrase or key for this backup",
		"use the backup's own passphrase, or a recipient's key and any key that it replaced")

	// ErrNoRecipient is the error of a backup that has neither a passphrase nor a recipient.
	ErrNoRecipient = problem.New(problem.ClassUsage, "backup-no-recipient", "a backup is encrypted, and needs a recipient or a passphrase",
		"set backup_recipients to an age public key, or give a recipient or a passphrase file",
		problem.Do(problem.GiveOption, "recipient"))
)

// Passphrase returns the identity that decrypts a backup made with a passphrase.
func Passphrase(text string) ([]age.Identity, error) {
	key, err := age.NewScryptIdentity(text)
	if err != nil {
		return nil, err
	}
	key.SetMaxWorkFactor(maxWorkFactor)
	return []age.Identity{key}, nil
}

// ParseIdentities parses age private keys. Unlike age's, its error never quotes the input.
func ParseIdentities(in io.Reader) ([]age.Identity, error) {
	// Windows editors add a byte order mark, and PowerShell writes UTF-16.
	keys, err := age.ParseIdentities(transform.NewReader(in, unicode.BOMOverride(transform.Nop)))
	if err != nil {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "a key is one whole line that begins with AGE-SECRET-KEY-",
			"this is not a valid private key of a backup")
	}
	return keys, nil
}

// UnlockWith returns a [RestoreOptions.Unlock] for a typed secret: a passphrase, or private keys that
// are separated by spaces.
func UnlockWith(secret string) func(passphrase bool) ([]age.Identity, error) {
	return func(passphrase bool) ([]age.Identity, error) {
		if passphrase {
			return Passphrase(secret)
		}

		keys := strings.ToUpper(strings.TrimSpace(secret)) // age accepts only upper case
		return ParseIdentities(strings.NewReader(strings.ReplaceAll(keys, " AGE-", "\nAGE-")))
	}
}

// encryption encrypts files for a set of recipients.
//
// A passphrase costs a second for each file. So it encrypts only a generated identity, and the files
// are encrypted to that.
type encryption struct {
	id      string // equal IDs mean that the same keys decrypt, so files can be shared
	to      []age.Recipient
	wrapped string // the identity, encrypted with the passphrase
}

func encryptionFor(to ...age.Recipient) *encryption {
	var names []string
	for _, r := range to {
		if s, ok := r.(fmt.Stringer); ok {
			names = append(names, s.String())
		} else {
			names = append(names, rand.Text())
		}
	}
	slices.Sort(names)
	sum := sha256.Sum256([]byte(strings.Join(names, "\n")))
	return &encryption{id: hex.EncodeToString(sum[:8]), to: to}
}

// RecipientsID identifies a set of recipients. It is empty if there are none.
func RecipientsID(to []age.Recipient) string {
	if len(to) == 0 {
		return ""
	}
	return encryptionFor(to...).id
}

// RecipientsOf returns the [RecipientsID] for which a store is encrypted. It is empty if the store is
// missing, unencrypted, or encrypted with a passphrase.
func (m *Manifest) RecipientsOf(store string) string {
	c := m.Store(store)
	if c == nil || len(c.Items) == 0 || m.Keys[c.Items[0].Key] != "" {
		return ""
	}
	return c.Items[0].Key
}

// HasPassphrase reports whether the newest generation in dir was made with a passphrase. It returns false if
// there is none, or if its manifest cannot be read.
func HasPassphrase(dir string) bool {
	m, err := Read(dir)
	if err != nil {
		return false
	}
	if m.NodeKeys == nil { // an older format
		return len(m.Keys) > 0
	}
	return m.Keys[m.NodeKeys.Key] != ""
}

// newOwnerKey returns the encryption for the passphrase, or else for the recipients.
func (w *writer) newOwnerKey() (*encryption, error) {
	if w.Passphrase == "" {
		return encryptionFor(w.Recipients...), nil
	}

	passphrase, err := Passphrase(w.Passphrase)
	if err != nil {
		return nil, err
	}
	for _, wrapped := range w.lastPassphraseKeys() {
		if key, err := unwrap(wrapped, passphrase); err == nil {
			e := encryptionFor(key.Recipient())
			e.wrapped = wrapped
			return e, nil
		}
	}
	switch { // A typing error would make a backup that nobody can restore.
	case w.New:
	case len(w.lastPassphraseKeys()) > 0:
		return nil, problem.Refuse(problem.ClassDenied, "wrong-key",
			"try again. To change it, say that it is new: older generations then still need the old one",
			"the passphrase differs from the last one of the backup in %s", w.dir).Try(problem.GiveOption, "new")
	case slices.ContainsFunc(w.last.Stores, func(c Copy) bool { return c.secret() }):
		return nil, problem.Refuse(problem.ClassDenied, "wrong-key",
			"leave the passphrase out, and give the recipient. To change to a passphrase, say that it is new",
			"the backup in %s is encrypted for a recipient's key, and has no passphrase", w.dir).Try(problem.GiveOption, "new")
	}

	key, err := NewIdentity()
	if err != nil {
		return nil, err
	}
	e := encryptionFor(key.Recipient())
	e.wrapped, err = wrap(key, w.Passphrase, w.WorkFactor)
	return e, err
}

// changesOwner reports whether the last generation's secrets were encrypted for another key than the new one's.
func (w *writer) changesOwner() bool {
	hasSecrets := false
	for _, c := range w.last.Stores {
		for _, it := range c.Items {
			if it.Key == w.ownerKey.id {
				return false
			}
			hasSecrets = hasSecrets || it.secret()
		}
	}
	return hasSecrets
}

// lastPassphraseKeys returns the encrypted identities of the newest generation that was made with a passphrase.
func (c *Catalog) lastPassphraseKeys() map[string]string {
	for _, m := range c.Generations {
		if len(m.Keys) > 0 {
			return m.Keys
		}
	}
	return nil
}

// encrypted returns a function that writes the encrypted output of write.
func (e *encryption) encrypted(write func(io.Writer) error) func(io.Writer) error {
	return func(out io.Writer) error {
		sealed, err := age.Encrypt(out, e.to...)
		if err != nil {
			return err
		}
		return errors.Join(write(sealed), sealed.Close())
	}
}

// wrap returns a passphrase-protected identity file, as "age --identity" reads it.
func wrap(key *age.X25519Identity, passphrase string, workFactor int) (string, error) {
	to, err := age.NewScryptRecipient(passphrase)
	if err != nil {
		return "", err
	}
	to.SetWorkFactor(cmp.Or(workFactor, maxWorkFactor))

	var text strings.Builder
	out := armor.NewWriter(&text)
	err = encryptionFor(to).encrypted(writeBytes([]byte(key.String())))(out)
	err = errors.Join(err, out.Close())
	return text.String(), err
}

func unwrap(wrapped string, passphrase []age.Identity) (*age.X25519Identity, error) {
	in, err := age.Decrypt(armor.NewReader(io.LimitReader(strings.NewReader(wrapped), maxAgeHeader)), passphrase...)
	if err != nil {
		return nil, errWrongKey
	}
	text, _ := io.ReadAll(in) // partial text is no key
	key, err := age.ParseX25519Identity(string(text))
	if err != nil {
		return nil, errWrongKey
	}
	return key, nil
}

// wrappedKey returns the encrypted identity with an ID, or "" if the ID belongs to recipients.
func (c *Catalog) wrappedKey(id string) string {
	for _, m := range slices.Concat(c.Generations, c.later) {
		if wrapped, ok := m.Keys[id]; ok {
			return wrapped
		}
	}
	return ""
}

// listKeys adds the encrypted identities that the new generation needs to its manifest.
func (w *writer) listKeys() {
	w.next.Keys = map[string]string{}
	if w.ownerKey.wrapped != "" {
		w.next.Keys[w.ownerKey.id] = w.ownerKey.wrapped
	}
	list := func(id string) {
		if wrapped := w.wrappedKey(id); wrapped != "" {
			w.next.Keys[id] = wrapped
		}
	}
	for _, c := range w.next.Stores {
		for _, it := range c.Items {
			list(it.Key)
		}
	}
	for _, s := range w.next.Shares {
		list(s.Key)
	}
}

// NewIdentity generates a key for backups. It is not post-quantum, because age cannot encrypt one file both
// to such a key and to the X25519 recipients that users have.
func NewIdentity() (*age.X25519Identity, error) {
	//lint:ignore SA1019 See above.
	return age.GenerateX25519Identity()
}
