package frontend_test

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/sealed"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// TestSecretPages checks that, until a secret ballot's tally is decrypted, nothing reveals a
// voter's choice, or that an option got no votes. This covers public pages and files, and the
// officers' pages and responses. After the decryption, the whole result is available, with an archive
// for third-party programs.
func TestSecretPages(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	secret := electiontest.NewSecret(t, false)
	secret.Close()
	o, console, take := observe(t, secret)

	take()
	id := secret.Definition.ID.String()
	page, files, archive := "/en/elections/"+id, "/files/"+id+"/", sealed.ArchiveName(secret.Definition.ID)
	o.WaitFor(o.Browser(), page, "have not unlocked the totals yet")
	o.aboutBallot(id, func(path, text string) {
		for _, said := range []string{`class="count counted"`, "elected", "Elected", "ahead", ",Ana,", "blank votes"} {
			if strings.Contains(text, said) {
				t.Errorf("%s says %q", path, said)
			}
		}
	})
	for _, name := range []string{"result.json", "certificate.json", archive} {
		o.Get(o.Browser(), files+name).Want(t, http.StatusNotFound)
	}
	officer, program := console.Officer("officer", users.Officer), console.As("program", users.Officer)
	office, api := "/elections/"+id, "elections/"+id
	console.Get(officer, office+"/count").Want(t, http.StatusOK, "11 of 12 have voted", "This is a secret ballot")
	console.Get(officer, office+"/files/result.json").Want(t, http.StatusConflict, "here is no result")
	for _, path := range []string{api, api + "/tally", api + "/events", api + "/explain?what=v2"} {
		a := program.Get(path).Want(t, http.StatusOK)
		if a.Check(t); strings.Contains(a.Text, `"blank":{`) || strings.Contains(a.Text, `"chosen"`) {
			t.Errorf("%s says what was chosen: %s", path, a.Text)
		}
	}
	tracker, err := secret.Election.Tracker(sealed.Point(secret.Voters[2].Card), secret.Votes[2])
	nodetest.Must(t, err)
	o.Get(o.Browser(), page+"/voters/all").Want(t, http.StatusOK, sealed.TrackingCode(tracker))
	o.Get(o.Browser(), "/api/v1/elections/"+id+"/voters/b").Want(t, http.StatusOK, `"tracker":"`+tracker+`"`)

	secret.OpenCount()
	take()
	o.WaitFor(o.Browser(), page, "Ana</bdi> is elected.")
	seen := o.aboutBallot(id, func(string, string) {})
	if !seen[files+archive] || !seen[files+"result.json"] {
		t.Errorf("no page leads to the archive, or to the result: %v", seen)
	}
	published := o.Get(o.Browser(), files+archive).Want(t, http.StatusOK).Text
	console.Get(officer, office+"/count").Want(t, http.StatusOK, "elected", archive)
	if saved := console.Get(officer, office+"/files/"+archive).Want(t, http.StatusOK); !strings.HasPrefix(saved.Text, "BELENIOS") {
		t.Error("the console has another archive")
	}
	program.Get(api+"/tally").Want(t, http.StatusOK).Check(t)
	ledgertest.Verifier(t, secret.Network.Genesis, []ledgertest.Case{{Name: "published archive", Archive: []byte(published)}})
}

// observe runs a node in the network of a simulated ballot. It returns its public site, its console,
// and a function that imports the entries written so far.
func observe(t *testing.T, secret *electiontest.Secret) (*open, *webtest.Site, func()) {
	t.Helper()
	dir, err := os.MkdirTemp("", "w")
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	dir = filepath.Join(dir, "node")
	_, err = node.DataDir(dir).Join(t.Context(), secret.Network.Genesis)
	nodetest.Must(t, err)
	console := webtest.RunSite(t, dir, web.Options{}, func(o *node.RunOptions) { o.Public = &web.Options{Listen: "127.0.0.1:0"} })
	o := &open{Site: &webtest.Site{T: t, URL: console.Node.Status().Public, Dir: dir, Node: console.Node}}
	c, err := localapi.Dial(t.Context(), dir)
	nodetest.Must(t, err)
	t.Cleanup(c.Close)
	return o, console, func() {
		_, err := c.ImportEntries(t.Context(), bytes.NewReader(secret.File()), nil)
		nodetest.Must(t, err)
	}
}

func TestPagesShowDecryptionState(t *testing.T) {
	t.Parallel()
	secret, wrong := electiontest.NewRigged(t, election.StatutesRulesVersion)
	secret.Close()
	o, console, take := observe(t, secret)
	officer := console.Officer("officer", users.Officer)
	path := "/elections/" + secret.Definition.ID.String()
	shown := func(state string, texts ...string) {
		t.Helper()
		secret.Settle()
		take()
		o.WaitFor(o.Browser(), "/en"+path, texts[0])
		o.Get(o.Browser(), "/en"+path+"/minutes").Want(t, http.StatusOK, texts...)
		console.Get(officer, path+"/count").Want(t, http.StatusOK, texts...)
		console.Get(officer, path+"/files/results.csv").Want(t, http.StatusOK, state)
	}

	secret.Publish("anna", wrong.Shifted)
	secret.Publish("bert", secret.Share(2, 0, secret.Sum()))
	shown("unproved", "These totals are not proved.")
	secret.Publish("cora", secret.Share(3, 0, secret.Sum()))
	shown("contradicted", "Do not use this result", "Ana</bdi>: 7")

	proofs := sealed.ProofsName(secret.Definition.ID)
	o.Get(o.Browser(), "/files/"+secret.Definition.ID.String()+"/"+proofs).Want(t, http.StatusOK, `"trustee":3`)
	wantCommandFolded(t, o.Get(o.Browser(), "/en/elections/"+secret.Definition.ID.String()))
	console.Get(officer, path+"/files/"+proofs).Want(t, http.StatusOK, `"trustee":3`)
}

// aboutBallot looks at all pages and files about a ballot to which its page leads, in both languages.
func (o *open) aboutBallot(id string, look func(path, text string)) map[string]bool {
	o.T.Helper()
	seen, left := map[string]bool{}, []string{"/en/elections/" + id}
	for len(left) > 0 {
		path := left[0]
		if left = left[1:]; seen[path] || !strings.Contains(path, id) {
			continue
		}
		seen[path] = true
		a := o.Get(o.Browser(), path).Want(o.T, http.StatusOK)
		if look(path, a.Text); strings.HasPrefix(a.Header.Get("Content-Type"), "text/html") {
			left = append(left, webtest.CheckPage(o.T, path, a.Text)...)
		}
	}
	return seen
}

// wantCommandFolded fails unless the verifier's command has a fold of its own within the list of files.
func wantCommandFolded(t *testing.T, page webtest.Answer) {
	t.Helper()
	before, _, found := strings.Cut(page.Text, "verify.py")
	if depth := strings.Count(before, "<details") - strings.Count(before, "</details>"); !found || depth != 2 {
		t.Errorf("the command is missing, or in %d folds", depth)
	}
}
