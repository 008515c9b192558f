package promisetest

import (
	"os"
	"testing"
	"testing/fstest"
)

// sampleProgram is a module with the layout that ReadSource expects.
var sampleProgram = fstest.MapFS{
	"go.mod": {Data: []byte("module pyvnode\n\ngo 1.21\n")},
	"lib/lib.go": {Data: []byte(`package lib

import "encoding/json"

type Plain struct{ Count int }

type Custom struct{ Hidden int }

func (Custom) MarshalJSON() ([]byte, error) { return json.Marshal(struct{ Shown bool }{}) }

func Save() { json.Marshal(Plain{}) }
`)},
	"cmd/pyvnode/main.go": {Data: []byte(`package main

import (
	"encoding/json"

	"pyvnode/lib"
)

func show(label string, result any) { json.Marshal(result) }

func say(result any) { show("", result) }

type table[T any] struct{}

func (table[T]) print(items []T) { each(items) }

func each[T any](items []T) {
	for _, item := range items {
		say(item)
	}
}

func direct()  { json.Marshal(lib.Plain{}) }
func helped()  { say(lib.Plain{}) }
func listing() { table[lib.Plain]{}.print([]lib.Plain{}) }
func custom()  { say(lib.Custom{}) }
func saving()  { lib.Save() }
func main()    {}
`)},
}

func TestReadSourceFindsPrintedFields(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, sampleProgram); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	source := ReadSource(t)

	tests := []struct {
		name, function, want string
	}{
		{"a type of another package has its fields", "direct", "{Count:number}"},
		{"a parameter of type any is followed through helpers", "helped", "{Count:number}"},
		{"the items of a generic list are followed", "listing", "{Count:number}"},
		{"a MarshalJSON method of another package is read", "custom", "{Shown:bool}"},
		{"other functions of other packages print nothing", "saving", "{}"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := source.PrintedBy(tt.function).String(); got != tt.want {
				t.Errorf("%s prints %q, want %q", tt.function, got, tt.want)
			}
		})
	}
}
