package jsonfile_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
)

type state struct {
	Name  string `json:"name"`
	Count int    `json:"count,omitempty"`
}

func TestMissingFileLeavesTheValueUnchanged(t *testing.T) {
	got := state{Name: "default"}
	found, err := jsonfile.Read(filepath.Join(t.TempDir(), "absent", "state.json"), 64, &got)
	if found || err != nil || got.Name != "default" {
		t.Errorf("Read = %v, %v, and the value is %+v", found, err, got)
	}
}

func TestRead(t *testing.T) {
	const limit = 40
	tests := []struct {
		name    string
		content string
		want    state
		problem string
		damaged bool
	}{
		{name: "a valid file is decoded", content: `{"name":"a","count":2}`, want: state{"a", 2}},
		{name: "a later release's field is ignored", content: `{"name":"a","new":1}`, want: state{Name: "a"}},
		{name: "an empty file is damaged", content: ``, problem: "is damaged", damaged: true},
		{name: "a syntax error is located", content: "{\n\"name\": a}", problem: "at byte 11", damaged: true},
		{name: "a field of another type is damage", content: `{"count":"2"}`, problem: "count", damaged: true},
		{name: "two values for a field are damage", content: `{"count":1,"count":2}`, problem: "twice", damaged: true},
		{name: "a file over the limit is not read", content: strings.Repeat(" ", limit) + "{}", problem: "limit"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "state.json")
			if err := os.WriteFile(path, []byte(tt.content), 0o600); err != nil {
				t.Fatal(err)
			}

			var got state
			found, err := jsonfile.Read(path, limit, &got)
			if !found {
				t.Error("the file was reported as missing")
			}
			if tt.problem == "" {
				if err != nil || got != tt.want {
					t.Errorf("got %+v, %v; want %+v", got, err, tt.want)
				}
				return
			}

			if err == nil {
				t.Fatal("no error")
			}
			detail, namesFile := strings.CutPrefix(err.Error(), path)
			if !namesFile || !strings.Contains(detail, tt.problem) {
				t.Errorf("the error is %q; want the file's path and %q", err, tt.problem)
			}
			if _, damaged := errors.AsType[*durable.DamageError](err); damaged != tt.damaged {
				t.Errorf("damaged = %v, want %v", damaged, tt.damaged)
			}
		})
	}
}

func TestUnreadableFileIsNamedOnce(t *testing.T) {
	dir := t.TempDir()
	found, err := jsonfile.Read(dir, 64, new(state))
	if !found || err == nil || strings.Count(err.Error(), dir) != 1 {
		t.Errorf("Read = %v, %v", found, err)
	}
}

func TestWrite(t *testing.T) {
	tests := []struct {
		name  string
		write func(string, any, fs.FileMode) error
		mode  fs.FileMode
		want  string
	}{
		{"one line", jsonfile.Write, 0o600, "{\"name\":\"a\"}\n"},
		{"indented", jsonfile.WriteIndented, 0o644, "{\n  \"name\": \"a\"\n}\n"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "state.json")
			if err := tt.write(path, state{Name: "a"}, tt.mode); err != nil {
				t.Fatal(err)
			}
			if err := tt.write(path, make(chan int), tt.mode); err == nil {
				t.Error("a value that has no JSON form was accepted")
			}

			if got, err := os.ReadFile(path); err != nil || string(got) != tt.want {
				t.Errorf("the file holds %q, %v; want %q", got, err, tt.want)
			}
			info, err := os.Stat(path)
			if err != nil {
				t.Fatal(err)
			}
			if runtime.GOOS != "windows" && info.Mode().Perm() != tt.mode {
				t.Errorf("the mode is %v, want %v", info.Mode().Perm(), tt.mode)
			}
		})
	}
}
