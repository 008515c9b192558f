package users

import (
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pquerna/otp/totp"

	"pyvnode/ledger/durable"
)

// TestReleases checks that users created by earlier releases can still log in. The files are
// those of the data directories in ledger/upgrade/testdata/releases.
func TestReleases(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const password = "correct horse battery"
	for release, secret := range map[string]string{
		"8684926": "2O7WBXJGUPHDUJB3SHTYGOST7MO7ZV2S", "d408fb7": "YP27CBYKHTAWDIG7YOMAZKBZSQD3PK27",
		"v0.1.0": "NGSO2XCITX4YQWYS6NQSN64KHCXXGMOK", "v0.2.0": "2RZVCH6CP6OAYUPKI43U2SQOLOPCZALO",
		"v0.3.0": "KF46G6UJCOPRMV27LAK3J43NCZTD4YJJ", "v0.4.0": "V2IPKGCUBJ4UHPRRZMTTKY6IFW7GCWL3",
		"v0.5.0": "OBUTBVB4UYWGFC4CZNBCYPGPDICGC7CQ", "v0.6.0": "K27DPO4CJK4EIFZPTJC3HOQRX2W546H3",
		"v0.7.0": "HRCHK3NHWE2ROMN55STNFQVZFL4F2P2W", "v0.8.0": "ZDUBT7ERG6AMUFUMIKRW2D6DPVMSF2NE",
		"v0.9.0": "IOZJTGA7BAUVDM5VB7GVCW5Z5U6CA7XX",
	} {
		text, err := os.ReadFile(filepath.Join("testdata", "releases", release+".json"))
		must(t, err)
		dir := t.TempDir()
		must(t, os.WriteFile(filepath.Join(dir, File), text, 0o600))
		a, clock := open(t, dir)
		must(t, login(t, a, "anna", password))
		must(t, login(t, a, "ben", password))
		want(t, "a wrong password", login(t, a, "ben", "battery"), ErrBadPassword)
		want(t, "disabled", login(t, a, "gone", password), ErrDisabled)
		code, err := totp.GenerateCode(secret, clock.Now())
		must(t, err)
		must(t, a.VerifyCode(t.Context(), "anna", code, home))
		if _, err := a.Authenticate(t.Context(), "north", password, netip.MustParseAddr("192.0.2.7")); err != nil {
			t.Errorf("%s: the replicator: %v", release, err)
		}
		ben, err := a.User(t.Context(), "ben")
		if must(t, err); (ben.Roles() == Officer) != (release != "8684926") { // which had no roles
			t.Errorf("%s: ben has %v", release, ben.Roles())
		}
		must(t, a.SetPassword(t.Context(), "ben", password+"!")) // and what is written can be read
		must(t, login(t, a, "ben", password+"!"))

		newer := strings.Replace(string(text), `"version": 1`, `"version": 99`, 1)
		newer = strings.Replace(newer, `"version":1`, `"version":99`, 1)
		must(t, os.WriteFile(filepath.Join(dir, File), []byte(newer), 0o600))
		if _, err := a.Users(t.Context()); !errors.As(err, new(*durable.NewerError)) {
			t.Errorf("%s: a newer file: %v", release, err)
		}
	}
}
