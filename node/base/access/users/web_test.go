package users

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"
)

const long = "correct horse battery"

// TestEnter checks what somebody needs who comes by the web, and that the original protocol does not
// know who is for the web only.
func TestEnter(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	a, c, code := enrolled(t, dir) // bob, whose password is "pw"
	enter := func(name, password, code string) error {
		_, err := a.Enter(ctx, name, password, code, home)
		return err
	}
	want(t, "short password", enter("bob", "pw", code(0)), ErrShortPassword)
	must(t, a.SetPassword(ctx, "bob", long))
	want(t, "wrong password", enter("bob", long+"!", code(0)), ErrBadPassword)
	want(t, "no code", enter("bob", long, ""), ErrBadCode)
	must(t, enter("bob", long, code(0)))
	want(t, "code again", enter("bob", long, code(0)), ErrBadCode)
	want(t, "nobody", enter("eve", long, code(0)), ErrNoUser)

	must(t, a.SetWebOnly(ctx, "bob", true))
	must(t, enter("bob", long, code(1)))
	_, err := a.Authenticate(ctx, "bob", long, home)
	want(t, "by the original protocol", err, ErrNoUser)
	must(t, a.SetWebOnly(ctx, "bob", false))
	_, err = a.Authenticate(ctx, "bob", long, home)
	must(t, err)

	c.pass(time.Hour)
	must(t, a.SetDisabled(ctx, "bob", true))
	want(t, "disabled", enter("bob", long, code(0)), ErrDisabled)
	must(t, a.Add(ctx, "carol", long, 0))
	want(t, "no second factor", enter("carol", long, ""), ErrNotEnrolled)
	must(t, a.AddReplicator(ctx, "north", long, []netip.Prefix{netip.MustParsePrefix("192.0.2.1/32")}))
	want(t, "replicator", enter("north", long, ""), ErrNoSecondFactor)
	want(t, "replicator for the web", a.SetWebOnly(ctx, "north", true), ErrFlags)
	must(t, a.Import(ctx, []Imported{{Name: "old", Hash: LegacyHash(fmt.Sprintf("%x", sha256.Sum256([]byte(long+"12345678"))) + "12345678")}}))
	_, err = a.Enrol(ctx, "old")
	must(t, err)
	for range 2 { // trying does not renew it
		want(t, "imported", enter("old", long, ""), ErrImportedPassword)
	}
}

// TestTokens checks who gets in with a token, and that its text is kept nowhere.
func TestTokens(t *testing.T) {
	t.Parallel()
	ctx, dir := t.Context(), t.TempDir()
	a, c, _ := enrolled(t, dir)
	made, text, err := a.AddToken(ctx, "bob", 24*time.Hour, true)
	must(t, err)
	if !made.ReadOnly || made.User != "bob" || made.Ends.Sub(made.Made) != 24*time.Hour {
		t.Errorf("%+v", made)
	}
	by := func(text string) error {
		u, found, err := a.ByToken(ctx, text)
		if err == nil && (u.Name != "bob" || found != made) {
			t.Errorf("%v, %v", u, found)
		}
		return err
	}
	must(t, by(text))
	for i := range text { // each character counts
		other := []byte(text)
		other[i] ^= 1
		want(t, "changed", by(string(other)), ErrNoToken)
	}
	want(t, "none", by(""), ErrNoToken)
	raw, err := os.ReadFile(a.file.path())
	must(t, err)
	if _, secret, _ := strings.Cut(text, made.ID); strings.Contains(string(raw), secret) {
		t.Error("the file has the text")
	}
	if u, _ := a.find("bob"); strings.Contains(fmt.Sprintf("%+v %#v", u.Tokens[0], u.Tokens[0].Hash), string(u.Tokens[0].Hash)) {
		t.Error("it prints its hash")
	}
	again, _ := open(t, dir)
	if all, err := again.Tokens(ctx); err != nil || len(all) != 1 || all[0] != made {
		got, _ := json.Marshal(all)
		t.Errorf("read again: %s, %v", got, err)
	}

	must(t, a.SetDisabled(ctx, "bob", true))
	want(t, "disabled", by(text), ErrDisabled)
	must(t, a.SetDisabled(ctx, "bob", false))
	c.pass(24 * time.Hour)
	want(t, "ended", by(text), ErrNoToken)
	for range MaxTokens { // the one that has ended makes room
		made, text, err = a.AddToken(ctx, "bob", time.Hour, false)
		must(t, err)
	}
	_, _, err = a.AddToken(ctx, "bob", time.Hour, false)
	want(t, "too many", err, ErrTooManyTokens)
	must(t, by(text))
	_, err = a.RevokeToken(ctx, made.ID)
	must(t, err)
	want(t, "revoked", by(text), ErrNoToken)
	_, err = a.RevokeToken(ctx, made.ID)
	want(t, "again", err, ErrNoToken)
	must(t, a.Add(ctx, "eve", long, 0))
	_, _, err = a.AddToken(ctx, "eve", time.Hour, false)
	want(t, "no second factor", err, ErrNotEnrolled)
}
