//go:build unix

package simulation

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path"
	"strings"

	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/pack"
)

// sharedFile is a file that the office has added.
type sharedFile struct{ id, content string }

// shareFile adds a file for all partners, and waits until each has a verified copy.
func (w *world) shareFile([]string) {
	content := fmt.Sprint("scan ", w.next())
	out := w.office.run("file", "add", w.write(content, content), "--to", files.AllParties)
	f := sharedFile{id: decode[struct{ ID string }](out).ID, content: content}
	w.files = append(w.files, f)
	w.set(fact{kindFile, f.id}, content)

	for _, partner := range w.partners {
		w.eventually("a partner has the file", func() {
			got := partner.run("file", "get", f.id, "--output", "-")
			require(string(got) == content, "the partner has %q, want %q", got, content)
		})
	}
}

// putPrivate stores a private record for all partners, and waits until each has its document.
func (w *world) putPrivate([]string) {
	content := fmt.Sprintf(`"invoice %d"`, w.next())
	out := w.office.run("put", "--kind", "invoice", "--json", content, "--to", files.AllParties, "--wait", "received")
	type record struct {
		ID   string `json:"content_id"`
		JSON json.RawMessage
	}
	f := sharedFile{id: decodeLines[record](out)[0].ID, content: content}
	w.files = append(w.files, f)
	w.set(fact{kindFile, f.id}, content)

	for _, partner := range w.partners {
		got := decode[record](partner.run("get", f.id)).JSON
		require(string(got) == content, "the partner has %s, want %s", got, content)
	}
}

// eraseFile erases the newest file or private record at the office. The partners' copies must stay until they erase them,
// which some first decline.
func (w *world) eraseFile([]string) {
	if len(w.files) == 0 {
		w.shareFile(nil)
	}
	f := w.files[len(w.files)-1]
	w.files = w.files[:len(w.files)-1]
	if w.facts[fact{kindFile, f.id}] == "" { // a restore has lost it
		return
	}

	var holders []*machine
	for _, partner := range w.partners {
		if partner.fileContent(files.ReceivedDir, f.id) != "" {
			holders = append(holders, partner)
		}
	}
	w.office.run("file", "erase", f.id, "--yes")
	w.set(fact{kindFile, f.id}, "")

	for _, partner := range holders {
		w.eventually("a partner's copy is to erase", func() {
			state := decode[struct{ State files.State }](partner.run("file", "show", f.id)).State
			require(state == files.ToErase, "the copy is %s", state)
		})
		require(partner.fileContent(files.ReceivedDir, f.id) == f.content, "a record has deleted a partner's copy")
		if w.next()%2 == 0 {
			partner.run("file", "keep", f.id)
			partner.run("file", "erase", "--pending", "--yes")
			require(partner.fileContent(files.ReceivedDir, f.id) == f.content, "a copy that the partner keeps is erased")
			partner.run("file", "erase", f.id, "--yes")
		}
		partner.run("file", "erase", "--pending", "--yes")
		require(partner.fileContent(files.ReceivedDir, f.id) == "", "the partner's copy is not erased")
	}
}

// observeFiles reads the disk, because the commands for files need a running node.
func (m *machine) observeFiles(got facts) {
	entries, _ := os.ReadDir(m.path(files.OwnDir)) // a lost directory is an absent fact
	for _, entry := range entries {
		got.put(fact{kindFile, entry.Name()}, m.fileContent(files.OwnDir, entry.Name()))
	}
	for id, content := range m.documents() {
		got.put(fact{kindFile, id}, content)
	}
}

// documents returns the documents of private records, by their content IDs.
func (m *machine) documents() map[string]string {
	all := map[string]string{}
	entries, _ := os.ReadDir(m.path(files.PacksDir)) // a lost directory is an absent fact
	for _, entry := range entries {
		content, _ := os.ReadFile(m.path(path.Join(files.PacksDir, entry.Name())))
		for _, f := range pack.Frames(content) {
			object, _ := io.ReadAll(f.Object(bytes.NewReader(content)))
			if _, padded, _ := strings.Cut(string(object), "\n"); f.State == pack.Live {
				all[f.ID.String()] = strings.TrimRight(padded, " ")
			}
		}
	}
	return all
}

// fileContent returns the content of an object, or "" if there is none.
func (m *machine) fileContent(dir, id string) string {
	object, _ := os.ReadFile(m.path(path.Join(dir, id)))
	_, content, _ := strings.Cut(string(object), "\n")
	return cmp.Or(content, m.documents()[id])
}
