package frontend_test

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/node/services/unconfirmed"
)

// succeedAlone moves a node to a successor network that the other parties have not approved.
func succeedAlone(t *testing.T, s *webtest.Site) *webtest.Site {
	t.Helper()
	status := s.Node.Status()
	nodetest.Must(t, s.Node.Close())
	doc := networkWith()
	doc.Predecessor = &ledger.Predecessor{Network: status.Network, Digest: status.Digest}
	_, _, err := node.FoundNetwork(t.Context(), s.Dir, doc)
	nodetest.Must(t, err)
	return runAgain(t, s)
}

func TestAdministratorResubmitsAndDismissesUnconfirmedRecords(t *testing.T) {
	t.Parallel()
	const path = "/network/unconfirmed"
	n := startNode(t, networkWith("North"))
	writer := n.As("writer", users.Records)
	for _, text := range []string{"wanted", "unwanted"} {
		writer.Send(http.MethodPost, "records", `{"kind": "note", "json": {"text": "`+text+`"}}`).Want(t, http.StatusCreated)
	}
	s := succeedAlone(t, n.Site)
	admin, others := s.Officer("anna", users.Admin), loginWithout(s, users.Admin)
	reader := s.Node.Core().Host().Reader
	wantState := func(when string, listed int, stored uint64) []unconfirmed.Record {
		t.Helper()
		all, err := unconfirmed.List(t.Context(), reader, nil)
		nodetest.Must(t, err)
		if notes := reader.Store().Count("note"); len(all) != listed || notes != stored {
			t.Fatalf("%s: %d records are listed and %d stored, want %d and %d", when, len(all), notes, listed, stored)
		}
		return all
	}
	all := wantState("at first", 2, 0)
	chosen := all[0].Header.String()
	s.Get(admin, path).Want(t, http.StatusOK, chosen)

	s.Post(others, path, "header", chosen).Want(t, http.StatusForbidden)
	s.Post(others, path, "do", "dismiss").Want(t, http.StatusForbidden)
	wantState("after forbidden requests", 2, 0)

	s.Post(admin, path, "header", chosen).Want(t, http.StatusOK, "1 record was added.")
	s.Post(admin, path, "header", chosen).Want(t, http.StatusOK)
	if left := wantState("after resubmitting one twice", 1, 1); left[0].Header != all[1].Header {
		t.Errorf("the record %s is left, want the one that was not chosen", left[0].Says)
	}

	// The browser sends the ticked boxes with either button.
	s.Post(admin, path, "do", "dismiss", "header", all[1].Header.String()).Want(t, http.StatusSeeOther)
	wantState("after the dismissal", 0, 1)
}

func TestEarlierVaultIsImportedOnlyWithRoleAndPassphrase(t *testing.T) {
	t.Parallel()
	const path, passphrase = "/earlier/vault", "four words for voters"
	bookID := ledger.Hash{1}.String()
	key, err := vault.Passphrase(passphrase)
	nodetest.Must(t, err)
	for _, source := range []string{"kept on the node", "uploaded"} {
		t.Run(source, func(t *testing.T) {
			t.Parallel()
			s := startNode(t, networkWith()).Site
			s.Store("note", "text", "in the earlier network")
			data := s.Dir
			if source == "uploaded" {
				data = t.TempDir()
			}
			network := s.Node.Status().Network
			nodetest.Must(t, vault.Create(t.Context(), data, network, key))
			earlier, err := vault.Open(t.Context(), data, network, key)
			nodetest.Must(t, err)
			_, err = earlier.Enter(t.Context(), bookID, vault.Person{Name: "Zebedee"})
			nodetest.Must(t, err)
			var upload bytes.Buffer
			if source == "uploaded" {
				_, _, err = earlier.Export(&upload, key, []string{bookID})
				nodetest.Must(t, err)
			}
			nodetest.Must(t, earlier.Close())
			s = succeedAlone(t, s)
			treasurer := s.Officer("tom", users.Treasurer)
			post := func(c *http.Client, passphrase string) webtest.Answer {
				return s.UploadAs(c, path, "file", upload.String(), "passphrase", passphrase)
			}

			post(loginWithout(s, users.Officer|users.Treasurer), passphrase).Want(t, http.StatusForbidden)
			post(treasurer, "some other passphrase").Want(t, http.StatusOK, `role="alert"`)
			if vault.Exists(s.Dir) {
				t.Fatal("a refused request created a vault")
			}

			post(treasurer, passphrase).Want(t, http.StatusOK)
			post(treasurer, passphrase).Want(t, http.StatusOK) // adds nobody twice
			v, err := registry.OpenVault(t.Context(), s.Dir, key)
			nodetest.Must(t, err)
			defer func() { nodetest.Must(t, v.Close()) }()
			var names []string
			for e, err := range v.All() {
				nodetest.Must(t, err)
				names = append(names, e.Person.Name)
			}
			if !slices.Equal(names, []string{"Zebedee"}) {
				t.Errorf("the vault holds %q, want Zebedee", names)
			}
			s.KeepsSecret(passphrase, "Zebedee")
		})
	}
}

func TestTreasurerBringsBookForward(t *testing.T) {
	t.Parallel()
	s := startNode(t, networkWith()).Site
	path := "/earlier" + s.EmptyBook("Fees")
	s = succeedAlone(t, s)
	treasurer := s.Officer("tom", users.Treasurer)
	store := s.Node.Core().Host().Reader.Store()

	s.Post(loginWithout(s, users.Treasurer), path, "sure", "yes").Want(t, http.StatusForbidden)
	s.Post(treasurer, path).Want(t, http.StatusOK, "Continue this book")
	if n := store.Count(book.Kind); n != 0 {
		t.Fatalf("%d book records were written before the treasurer confirmed", n)
	}

	continued := s.Post(treasurer, path, "sure", "yes").Want(t, http.StatusSeeOther).Header.Get("Location")
	written := store.Count(book.Kind)
	if written == 0 || strings.HasSuffix(path, continued) {
		t.Fatalf("%d book records were written, and the book is at %s; want a new book", written, continued)
	}
	s.Get(treasurer, continued).Want(t, http.StatusOK, "Fees")

	s.Post(treasurer, path, "sure", "yes")
	if n := store.Count(book.Kind); n != written {
		t.Errorf("sending the form again wrote %d more records", n-written)
	}
}
