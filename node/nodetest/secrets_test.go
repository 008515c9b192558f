package nodetest_test

import (
	"encoding/base64"
	"encoding/hex"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/nodetest"
)

func TestFindSecrets(t *testing.T) {
	t.Parallel()
	const secret = "Zephyrine"
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	utf16LE := strings.Join(strings.Split(secret, ""), "\x00") + "\x00"

	for name, data := range map[string]string{
		"text":               "name=" + secret,
		"upper case":         strings.ToUpper(secret),
		"binary data":        "\xff\xc3" + secret + "\x80",
		"hex":                hex.EncodeToString([]byte(secret)),
		"upper-case hex":     strings.ToUpper(hex.EncodeToString([]byte(secret))),
		"UTF-16LE":           utf16LE,
		"UTF-16BE":           "\x00" + strings.TrimSuffix(utf16LE, "\x00"),
		"base64":             encode(secret),
		"base64, one byte":   encode("1" + secret),
		"base64, two bytes":  encode("12" + secret),
		"base64 after text":  "/path/x" + encode(secret),
		"base64url":          base64.RawURLEncoding.EncodeToString([]byte("\xfb" + secret + "\xff")),
		"base64 in base64":   encode(`{"body":"` + encode(secret) + `"}`),
		"UTF-16LE in base64": encode(utf16LE),
	} {
		if found := nodetest.FindSecrets([]byte(data), "Plantagenet", secret); !slices.Equal(found, []string{secret}) {
			t.Errorf("%s: found %q in %q, want %q", name, found, data, secret)
		}
	}
}

// A ledger is full of keys and signatures in base64, which contain any few characters by chance.
func TestFindSecretsIgnoresFragments(t *testing.T) {
	t.Parallel()
	const secret = "5550199264"

	random := make([]byte, 1<<16)
	_, err := rand.NewChaCha8([32]byte{}).Read(random)
	nodetest.Must(t, err)

	for _, fragment := range []string{secret[1:], secret[:len(secret)-1]} {
		data := base64.StdEncoding.AppendEncode(nil, slices.Concat(random, []byte(fragment), random))
		if found := nodetest.FindSecrets(data, secret); len(found) > 0 {
			t.Errorf("found %q in data that has only %q", found, fragment)
		}
	}
}
