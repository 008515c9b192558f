package backup

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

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

var errWrongKey = problem.New(problem.ClassDenied, "wrong-key", "the secrets of this backup are not encrypted for that key or passphrase",
	"use the backup's own passphrase, or a recipient's key and any key that it replaced; or restore without secrets",
	problem.Do(problem.GiveOption, "no-secrets"))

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

// encryption encrypts the secrets of one generation.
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

// newEncryption returns nil if there is neither a passphrase nor a recipient.
func (w *writer) newEncryption() (*encryption, error) {
	if w.Passphrase == "" {
		if len(w.Recipients) == 0 {
			return nil, nil
		}
		return encryptionFor(w.Recipients...), nil
	}

	passphrase, err := Passphrase(w.Passphrase)
	if err != nil {
		return nil, err
	}
	for _, wrapped := range w.last.Keys {
		if key, err := unwrap(wrapped, passphrase); err == nil {
			e := encryptionFor(key.Recipient())
			e.wrapped = wrapped
			return e, nil
		}
	}
	if len(w.last.Keys) > 0 {
		w.warn("the passphrase differs from the last one, which older generations still need")
	}

	key, err := age.GenerateX25519Identity()
	if err != nil {
		return nil, err
	}
	e := encryptionFor(key.Recipient())
	e.wrapped, err = wrap(key, w.Passphrase, w.WorkFactor)
	return e, err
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
	err = encryptionFor(to).encrypted(func(w io.Writer) error {
		_, err := io.WriteString(w, key.String())
		return err
	})(out)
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
	for _, m := range c.Generations {
		if wrapped, ok := m.Keys[id]; ok {
			return wrapped
		}
	}
	return ""
}

// listKeys adds the encrypted identities that the new generation needs to its manifest.
func (w *writer) listKeys() {
	w.next.Keys = map[string]string{}
	if w.key != nil && w.key.wrapped != "" {
		w.next.Keys[w.key.id] = w.key.wrapped
	}
	for _, c := range w.next.Stores {
		for _, it := range c.Items {
			if wrapped := w.wrappedKey(it.Key); wrapped != "" {
				w.next.Keys[it.Key] = wrapped
			}
		}
	}
}

// keyring decrypts files, and asks for each kind of key only once.
type keyring struct {
	catalog                *Catalog
	passphrase, identities func() ([]age.Identity, error)
	unwrapped              map[string]age.Identity
}

func newKeyring(c *Catalog, unlock func(passphrase bool) ([]age.Identity, error)) *keyring {
	return &keyring{
		catalog:    c,
		passphrase: sync.OnceValues(func() ([]age.Identity, error) { return unlock(true) }),
		identities: sync.OnceValues(func() ([]age.Identity, error) { return unlock(false) }),
		unwrapped:  map[string]age.Identity{},
	}
}

// keysFor returns the identities for a file with the given key ID and age header.
func (k *keyring) keysFor(id string, header []byte) ([]age.Identity, error) {
	wrapped := k.catalog.wrappedKey(id)
	switch {
	case bytes.Contains(header, []byte(passphraseStanza)):
		return k.passphrase()
	case wrapped == "":
		return k.identities()
	case k.unwrapped[id] == nil:
		passphrase, err := k.passphrase()
		if err != nil {
			return nil, err
		}
		key, err := unwrap(wrapped, passphrase)
		if err != nil {
			return nil, err
		}
		k.unwrapped[id] = key
	}
	return []age.Identity{k.unwrapped[id]}, nil
}

func (k *keyring) decrypt(f *os.File, id string) (io.Reader, error) {
	header, err := age.ExtractHeader(io.NewSectionReader(f, 0, maxAgeHeader))
	if err != nil {
		return nil, damaged(f.Name(), "it is not an age file")
	}
	keys, err := k.keysFor(id, header)
	if err != nil {
		return nil, err
	}

	plain, err := age.Decrypt(f, keys...)
	if errors.As(err, new(*age.NoIdentityMatchError)) {
		return nil, errWrongKey
	}
	if err != nil {
		return nil, damaged(f.Name(), err.Error())
	}
	return plain, nil
}
