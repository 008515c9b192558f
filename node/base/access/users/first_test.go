package users_test

import (
	"errors"
	"net/netip"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"pyvnode/node/base/access/users"
)

// TestFirst makes the first administrator, and nobody before a code is right, and no second one.
func TestFirst(t *testing.T) {
	t.Parallel()
	a, err := users.Open(t.TempDir(), users.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = a.Close() })
	const password = "correct horse battery"
	if _, err := a.PrepareFirst(t.Context(), "anna", "short"); !errors.Is(err, users.ErrShortPassword) {
		t.Errorf("a short password: %v", err)
	}
	prepare := func(name string) (*users.First, string) {
		f, err := a.PrepareFirst(t.Context(), name, password)
		if err != nil {
			t.Fatal(err)
		}
		e, err := f.Enrolment()
		if err != nil {
			t.Fatal(err)
		}
		code, err := totp.GenerateCode(e.Secret(), time.Now())
		if err != nil {
			t.Fatal(err)
		}
		return f, code
	}
	anna, code := prepare("anna")
	ben, other := prepare("ben") // who has the same link
	if _, err := anna.Add(t.Context(), "000000x"); !errors.Is(err, users.ErrBadCode) {
		t.Errorf("a wrong code: %v", err)
	}
	if there, err := a.Administered(); there || err != nil {
		t.Errorf("somebody administers before a code was right: %v, %v", there, err)
	}
	u, err := anna.Add(t.Context(), code)
	if err != nil || !u.Roles().Has(users.Admin) || u.MayEnter() != nil || !u.Flags.Has(users.WebOnly) {
		t.Errorf("made %+v, %v", u, err)
	}
	if _, err := ben.Add(t.Context(), other); !errors.Is(err, users.ErrAdministered) {
		t.Errorf("a second one: %v", err)
	}
	if _, err := a.PrepareFirst(t.Context(), "ben", password); !errors.Is(err, users.ErrAdministered) {
		t.Errorf("a second one: %v", err)
	}
	if _, err := a.Enter(t.Context(), "anna", password, code, netip.MustParseAddr("192.0.2.1")); !errors.Is(err, users.ErrBadCode) {
		t.Errorf("the code counts again: %v", err)
	}
}
