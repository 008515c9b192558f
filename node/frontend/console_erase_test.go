package frontend_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/mail/mailtest"
)

// placesOf returns the files and decrypted stores of a node that contain a lower-case name.
func placesOf(t *testing.T, s *webtest.Site, own *vault.Vault, name string) (places []string) {
	t.Helper()
	search := func(place string, content []byte) {
		if bytes.Contains(bytes.ToLower(content), []byte(name)) && !slices.Contains(places, place) {
			places = append(places, place)
		}
	}
	search("log", []byte(s.Log.String()))
	nodetest.Must(t, fs.WalkDir(os.DirFS(s.Dir), ".", func(path string, _ fs.DirEntry, _ error) error {
		raw, _ := os.ReadFile(filepath.Join(s.Dir, path)) // directories and sockets have no content
		search(path, raw)
		dir, ok := strings.CutSuffix(path, "/"+vault.Sealed)
		if !ok {
			return nil
		}

		v, err := vault.OpenBeside(t.Context(), own, filepath.Join(s.Dir, dir))
		nodetest.Must(t, err)
		for e, err := range v.All() {
			nodetest.Must(t, err)
			document, _ := e.Person.DocumentPart()
			file, _ := v.ReadFile(e) // most entries have none
			search(path, slices.Concat(e.Person.Canonical(), []byte(document), file))
		}
		_, err = v.OpenOutbox(t.Context(), func(record []byte) error { search(dir+"/outbox", record); return nil })
		return errors.Join(err, v.Close())
	}))
	return places
}

func TestErasedNamesAreInNoStore(t *testing.T) {
	t.Parallel()
	const voter, donor = "zephyrine", "thornquist"
	s, server, officer, ballot := mailSite(t, mailtest.Options{}) // with card files, as release 0.2.0 kept them
	treasurer, vote := s.Officer("tina", users.Treasurer|users.Admin), "/elections/"+ballot
	key, err := vault.Passphrase(mailPassphrase)
	nodetest.Must(t, err)
	v, err := registry.OpenVault(t.Context(), s.Dir, key)
	nodetest.Must(t, err)
	wantIn := func(name string, want ...string) {
		t.Helper()
		if got := placesOf(t, s, v, name); !slices.Equal(got, want) {
			t.Fatalf("%s is in %q, want %q", name, got, want)
		}
	}
	wantFiles := func(pattern string, want int) {
		t.Helper()
		if got, _ := fs.Glob(os.DirFS(s.Dir), pattern); len(got) != want {
			t.Errorf("%s matches %q, want %d files", pattern, got, want)
		}
	}
	wantIn(voter, "cards/"+ballot+"/cards.csv", "cards/"+ballot+"/sheets-001.html", "vault/sealed")
	plainCards := func(w health.Warning) bool { return w.Reason == "plain-cards" }
	if !slices.ContainsFunc(s.Node.Status().Warnings, plainCards) {
		t.Error("the status does not warn of the card files")
	}

	// The voter is a member, whose card is replaced, printed and emailed.
	s.Post(officer, "/voters/unlock", "passphrase", mailPassphrase).Want(t, http.StatusSeeOther)
	s.Post(officer, "/members/new", "name", webtest.PlantedName).Want(t, http.StatusSeeOther)
	reg := regexp.MustCompile(`/voter/[0-9a-f]+`).FindString(s.Post(officer, vote+"/voters", "find", voter).Text)
	s.Post(officer, vote+reg+"/card", "sure", "yes").Want(t, http.StatusSeeOther)
	s.Post(officer, vote+"/cards/print").Want(t, http.StatusOK, "Zephyrine", "Elsie")
	s.Post(officer, vote+"/voters/table").Want(t, http.StatusOK, "Zephyrine")
	s.Post(treasurer, "/mail", "from", mailtest.User, "provider", "other", "host", "127.0.0.1", "port", strconv.Itoa(server.Port),
		"user", mailtest.User, "password", mailtest.Password, "per-minute", "60000").Want(t, http.StatusSeeOther)
	s.Post(officer, vote+"/mail/send").Want(t, http.StatusSeeOther)
	s.WaitFor(officer, vote, "2 cards emailed. 1 email could not be delivered.")

	// They also chair a meeting, and are named in an item that is never published.
	submit := func(path string, edits ...string) webtest.Answer {
		t.Helper()
		return s.Post(officer, path, s.Get(officer, path).FilledForm(t, edits...)...).Want(t, http.StatusSeeOther)
	}
	defined := submit("/meetings/new", "publish", "yes", "title", "AGM", "contact", "The office", "opens", "2099-05-01T18:00")
	meeting := strings.TrimSuffix(defined.Header.Get("Location"), "/list")
	meetingID := strings.TrimPrefix(meeting, "/elections/")
	preview := s.Upload(officer, meeting+"/list", "Name,Number\nAna Lee,M1\nBen Roe,M2\n").Want(t, http.StatusOK)
	s.Post(officer, meeting+"/list/enter", "file", preview.Value(t, "file")).Want(t, http.StatusSeeOther)
	s.WaitFor(officer, meeting, "2 members can vote")
	submit(meeting+"/agenda/item", "title", "Thank Zephyrine", "votes", "recorded", "save", "yes")
	s.Post(officer, meeting+"/minutes/names", "chair", webtest.PlantedName).Want(t, http.StatusSeeOther)
	submit(meeting + "/do/open")
	s.Post(officer, meeting+"/chair", "action", "end", "sure", "yes").Want(t, http.StatusSeeOther)
	s.WaitFor(officer, meeting+"/count", "summary.json")
	s.Post(officer, meeting+"/minutes/print").Want(t, http.StatusOK, "Zephyrine")
	for _, tab := range []string{"/count", "/agenda", "/chair"} {
		s.Get(officer, meeting+tab).Want(t, http.StatusOK, "Thank Zephyrine", "Not voted on")
	}
	wantUnnamed := func(a webtest.Answer) {
		t.Helper()
		if strings.Contains(a.Want(t, http.StatusOK).Text, "Zephyrine") {
			t.Errorf("the page names the voter: %s", a.Text)
		}
	}
	wantUnnamed(s.Get(s.Officer("dan", users.Desk), meeting+"/count"))

	// The donor is on a bank statement, a receipt and a letter, and was disclosed to an approver.
	header := s.Get(treasurer, "/books/new").Value(t, "header")
	book := s.Post(treasurer, "/books/new", "title", "Relief", "currency", "gbp", "opening", "100", "date", "2025-01-01", "header", header).Header.Get("Location")
	bookID := strings.TrimPrefix(book, "/books/")
	s.EnterForm(treasurer, book+"/do/pay", nil, "amount", "12", "from", "Bank", "recipient", "Ulla Thornquist", "ref", "P1")
	s.UploadAs(treasurer, book+"/receipts?ref=P1", "receipt", "%PDF-1.4 Thornquist").Want(t, http.StatusSeeOther)
	const statement = "Date,Name,Description,Amount\n2026-04-03,Ulla Thornquist,Gift THORNQUIST ULLA,50.00\n"
	addCatchAllRules(t, s, treasurer, book)
	s.Upload(treasurer, book+"/import/write", statement, "account", "Bank", "left", "-").Want(t, http.StatusSeeOther)
	s.WaitFor(treasurer, book+"/import", "added to the book.")
	s.Post(treasurer, book+"/donor?since=", "name", "Ulla Thornquist").Want(t, http.StatusOK, "Thornquist")
	found, _, err := v.Search(donor, "", 1)
	nodetest.Must(t, errors.Join(err, disclosure.Seal(v, found[0], ledger.OriginOf(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))))))

	s.Get(officer, vote+"/mail") // waits for the sender to finish with the outbox
	aside := filepath.Join(s.Dir, "vault.set-aside-1")
	nodetest.Must(t, errors.Join(os.CopyFS(aside, os.DirFS(filepath.Join(s.Dir, vault.Dir))), os.Chmod(filepath.Join(aside, vault.Sealed), 0o600)))
	wantIn(voter, "meetings/"+meetingID+".json", "vault/sealed", "vault/outbox", "vault.set-aside-1/sealed", "vault.set-aside-1/outbox")
	wantFiles("vault*/codes/"+ballot+"*", 2)
	wantFiles("disclosures/*/*", 1)

	// Each role reaches only its own compartments.
	person := "/voters/person/" + found[0].ID.String()
	webtest.CheckPage(t, "voters", s.Post(treasurer, "/voters", "find", donor).Want(t, http.StatusOK, person).Text)
	s.Post(treasurer, person+"/forget").Want(t, http.StatusOK, "“Relief” keeps 2 other entries")
	for c, name := range map[*http.Client]string{officer: donor, treasurer: voter} {
		if strings.Contains(s.Post(c, "/voters", "find", name).Want(t, http.StatusOK).Text, "/voters/person/") {
			t.Errorf("the other role finds %s", name)
		}
	}
	s.Get(officer, person).Want(t, http.StatusNotFound)
	for _, path := range []string{person + "/reveal", person + "/forget", "/voters/erase"} {
		s.Post(officer, path, "of", bookID, "sure", "yes").Want(t, http.StatusNotFound)
	}
	s.Post(treasurer, "/voters/erase", "of", ballot, "sure", "yes").Want(t, http.StatusNotFound)
	s.Get(officer, "/voters/copy").Want(t, http.StatusForbidden)

	webtest.CheckPage(t, "copy", s.Get(treasurer, "/voters/copy").Want(t, http.StatusOK, "Relief").Text)
	archive := s.Post(treasurer, "/voters/copy", "secret", mailPassphrase, "book", bookID, "book", ballot).Want(t, http.StatusOK, "files/").Text
	nodetest.Must(t, vault.WithCopy(t.Context(), t.TempDir(), []ledger.Hash{v.Network()}, strings.NewReader(archive), key, func(copied *vault.Vault) error {
		tags, err := copied.Tags()
		if !slices.Contains(tags, bookID) || slices.Contains(tags, ballot) || slices.Contains(tags, vault.MemberList) {
			t.Errorf("the treasurer's copy has %q", tags)
		}
		return err
	}))

	erase := func(c *http.Client, of string, wants ...string) {
		t.Helper()
		webtest.CheckPage(t, "erase", s.Post(c, "/voters/erase", "of", of).Want(t, http.StatusOK, wants...).Text)
		s.Post(c, "/voters/erase", "of", of, "sure", "yes").Want(t, http.StatusSeeOther)
	}
	erase(officer, ballot, "4 people", "has not finished", "“Member list” keeps 1 other entry", "backups")
	erase(officer, vault.MemberList, "1 person")
	if page := s.Post(officer, "/voters/erase", "of", meetingID); strings.Contains(page.Text, "private note") {
		t.Error("the names for the minutes are counted as a bank's note")
	}
	erase(officer, meetingID, "2 people", "never published")
	wantUnnamed(s.Get(officer, meeting+"/count"))
	wantUnnamed(s.Post(officer, meeting+"/minutes/print"))
	wantIn(voter)
	wantFiles("vault*/codes/*", 0)
	wantIn(donor, "vault/sealed", "vault.set-aside-1/sealed")
	wantFiles("vault*/files/*", 2)

	erase(treasurer, bookID, "1 donor or payee", "1 receipt is", "Partners who were asked")
	wantIn(donor)
	wantFiles("vault*/files/*", 0)
	wantFiles("disclosures/*/*", 0)
}

func TestForgottenPassphraseIsNoDeadEnd(t *testing.T) {
	t.Parallel()
	const first, second, third = "the first passphrase", "the second passphrase", "the third passphrase"
	s := webtest.NewSite(t, web.Options{})
	officer, admin := s.Officer("olga", users.Officer), s.Officer("adam", users.Admin)
	s.Post(officer, "/members/new", "name", "Ada Byron", "passphrase", first, "again", first).Want(t, http.StatusSeeOther)
	s.Get(officer, "/").Want(t, http.StatusOK, "Make a recovery key")
	s.Post(officer, "/voters/recovery-key", "passphrase", second).Want(t, http.StatusUnprocessableEntity)
	page := s.Post(officer, "/voters/recovery-key", "passphrase", first).Want(t, http.StatusOK)
	webtest.CheckPage(t, "recoverykey", page.Text)
	secret := regexp.MustCompile(`id="secret">([^<]+)`).FindStringSubmatch(page.Text)[1]

	s.Post(officer, "/voters/lock")
	s.Get(officer, "/members").Want(t, http.StatusOK, `href="/voters/recover"`)
	webtest.CheckPage(t, "recover", s.Post(officer, "/voters/recover", "key", secret, "new", second, "again", third).Want(t, http.StatusUnprocessableEntity).Text)
	s.Post(officer, "/voters/recover", "key", secret, "new", second, "again", second).Want(t, http.StatusOK, `id="secret"`)
	s.Post(officer, "/voters/recover", "key", secret, "new", third, "again", third).Want(t, http.StatusUnprocessableEntity, `id="key-error"`)
	s.Get(officer, "/members").Want(t, http.StatusOK, "Ada Byron")

	s.Post(officer, "/voters/set-aside", "sure", "yes").Want(t, http.StatusForbidden)
	s.Post(admin, "/voters/set-aside").Want(t, http.StatusOK, "become unavailable")
	s.Post(admin, "/voters/set-aside", "sure", "yes").Want(t, http.StatusSeeOther)
	s.Post(officer, "/members/new", "name", "Ben Okri", "passphrase", third, "again", third).Want(t, http.StatusSeeOther)
	s.Post(officer, "/voters/erase", "of", vault.MemberList).Want(t, http.StatusOK, "1 person", "vault.set-aside-1 has another passphrase")
	s.KeepsSecret(secret, second)
}
