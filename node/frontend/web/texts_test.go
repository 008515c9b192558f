package web

import (
	"encoding/json"
	"fmt"
	"html/template"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/nicksnyder/go-i18n/v2/i18n"
	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/ledger/proof"
	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/locale/localetest"
)

// sites are the directories with templates and texts. The console's packages share their texts.
var sites = []string{".", "../console", "../console/*", "public"}

func filesOfSites(pattern string) (all []string) {
	for _, site := range sites {
		files, _ := filepath.Glob(filepath.Join(site, pattern))
		all = append(all, files...)
	}
	return all
}

// TestLanguages: every text that voters and donors see is there in each language.
func TestLanguages(t *testing.T) {
	t.Parallel()
	public, common := os.DirFS("public"), os.DirFS(".")
	english := localetest.Messages(t, public, "texts/*.en.json")
	maps.Copy(english, localetest.Messages(t, sentence.Files, "texts/*.en.json"))
	for _, page := range []string{"booked", "chart", "error", "layout", "majority", "ranking", "tie", "decryption", "verdict"} { // the others are for those who log in
		maps.Copy(english, localetest.Messages(t, common, "texts/"+page+".en.json"))
	}
	localetest.Complete(t, english, public, common, sentence.Files)
	keys := regexp.MustCompile(`"([a-z]+\.[a-z0-9.-]*[a-z0-9])"`)
	pages, _ := filepath.Glob("public/templates/*.html")
	for _, page := range append(pages, layoutFile, partsFile, "templates/error.html") {
		raw, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range keys.FindAllStringSubmatch(string(raw), -1) {
			if english[m[1]] == nil && !strings.HasSuffix(m[1], ".css") && !strings.HasSuffix(m[1], ".js") && !strings.HasSuffix(m[1], ".html") {
				t.Errorf("%s: %q is not translated", page, m[1])
			}
		}
	}
}

// verifierKeys returns the keys of texts in the page that checks receipts. The test fails if there is no such text.
func verifierKeys(t *testing.T) map[string]bool {
	t.Helper()
	keys := map[string]bool{}
	for _, reason := range []string{"genesis", "certificate", "proof", "json", "no-receipt", "file", "content"} {
		keys["bad-"+reason] = true
	}
	for _, reason := range []proof.Reason{proof.ReasonForm, proof.ReasonNetwork, proof.ReasonEntry, proof.ReasonRecord, proof.ReasonCheckpoint, proof.ReasonPath, proof.ReasonQuorum, proof.ReasonSeen} {
		keys["bad-"+string(reason)] = true
	}
	used := regexp.MustCompile(`(?:\b(?:say|facts)\(|data-(?:say|label)=)["']([a-z-]+)["']`)
	for _, name := range []string{"public/verify/page.html", "public/verify/page.js"} {
		raw, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range used.FindAllStringSubmatch(string(raw), -1) {
			keys[m[1]] = true
		}
	}
	english := localetest.Messages(t, os.DirFS("public"), "texts/verify.en.json")
	for key := range keys {
		if english["verify."+key] == nil {
			t.Errorf("there is no text for %q in the page that checks receipts", key)
		}
	}
	return keys
}

// TestTexts finds texts that are missing in a catalogue, and those that nothing uses. A key is used
// if it stands in quotes in a template or in Go code; + "-hint" and the like are made of one that
// does.
func TestTexts(t *testing.T) {
	t.Parallel()
	english := map[string]*locale.Texts{} // by directory of a site
	for _, site := range sites {
		dirs, _ := filepath.Glob(filepath.Join(site, "texts"))
		var files []fs.FS
		for _, dir := range dirs {
			files = append(files, os.DirFS(filepath.Dir(dir)))
		}
		texts, err := readTexts(files...)
		if err != nil {
			t.Fatal(err)
		}
		english[site] = texts.In(language.English)
	}
	quoted := regexp.MustCompile(`"([a-z-]+\.[a-z0-9.-]+)"`)
	called := regexp.MustCompile(`(?:\bt|state "[a-z]+"|[tT]ext\(|Text:) ?"([a-z][a-z0-9.-]+)"`)
	counted := regexp.MustCompile(`"([a-z-]+\.[a-z0-9.-]+)",? "Count"`)
	inMenu := regexp.MustCompile(`\{Page: "(\w+)", Path: `)
	used := map[string]bool{}
	for _, name := range append(filesOfSites("*.go"), filesOfSites("templates/*.html")...) {
		if strings.HasSuffix(name, "_test.go") || filepath.Base(name) == "doc.go" {
			continue
		}
		raw, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range quoted.FindAllStringSubmatch(string(raw), -1) {
			used[m[1]] = true
		}
		for _, m := range inMenu.FindAllStringSubmatch(string(raw), -1) {
			used[m[1]+".title"] = true
		}
		site := filepath.Dir(strings.Replace(name, "templates/", "", 1))
		if strings.HasPrefix(site, "../console") {
			site = "../console/*"
		}
		for _, m := range counted.FindAllStringSubmatch(string(raw), -1) {
			if english[site].Plain(m[1], "Count", 1) == m[1] {
				t.Errorf("%s: %q has no singular", name, m[1])
			}
		}
		for _, m := range called.FindAllStringSubmatch(string(raw), -1) {
			if _, err := english[site].HTML(func(any) template.HTML { return "" }, m[1], "Count", 2); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
	for _, role := range []users.Roles{users.Admin, users.Officer, users.Desk, users.Treasurer, users.Records, users.Files} {
		key := "administration.role." + role.String()
		if _, err := english["../console/*"].HTML(nil, key); err != nil {
			t.Error(err)
		}
		used[key] = true
	}
	for _, reason := range casting.Reasons() {
		used["refused."+string(reason)] = true
	}
	for _, w := range election.Catalogue {
		key := fmt.Sprintf("verdict.%s-%s", w.Class, w.Reason)
		if _, err := english["."].HTML(nil, key); err != nil {
			t.Error(err)
		}
		used[key] = true
	}
	for key := range verifierKeys(t) {
		used["verify."+key] = true
	}
	for _, kind := range []string{"alarm", "depends", "no-view", "no-shut", "flags", "challenges"} {
		used["verify."+kind] = true // verify.html looks up a caveat's text by its kind
	}
	keys := 0
	names := filesOfSites("texts/*.en.json")
	for _, name := range names {
		raw, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		file, err := i18n.ParseMessageFileBytes(raw, name, map[string]i18n.UnmarshalFunc{"json": json.Unmarshal})
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range file.Messages {
			keys++
			if strings.Contains(m.Other, "{{.Count}}") && m.One == "" {
				t.Errorf("%s: %q has no singular", name, m.ID)
			}
			if !used[m.ID] && !used[strings.TrimSuffix(m.ID, "-hint")] && !used[strings.TrimSuffix(m.ID, locale.PrivateSuffix)] {
				t.Errorf("%s: nothing uses %q", name, m.ID)
			}
			if page, _, _ := strings.Cut(filepath.Base(name), "."); !strings.HasPrefix(m.ID, page+".") {
				t.Errorf("%s: %q does not begin with %q", name, m.ID, page)
			}
		}
	}
	if keys < 20 {
		t.Errorf("only %d texts were looked at", keys)
	}
}
