//go:build js

// Command wasm is the WebAssembly module of the recount page. It runs once, in a worker.
//
// It reads the global "job", whose field "request" is an [inspect.Request] as JSON and whose field
// "files" lists entry files as {name, bytes}. It counts the first, and compares the others with it.
// It posts any number of messages {stage, percent}, and then either {report}, with an
// [inspect.Report] as JSON, or {error}.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"syscall/js"

	"pyvnode/ledger/recount/inspect"
)

func main() {
	report, err := run(js.Global().Get("job"))
	if err != nil {
		post(map[string]any{"error": err.Error()})
		return
	}
	post(map[string]any{"report": string(report)})
}

func run(job js.Value) ([]byte, error) {
	var q inspect.Request
	if err := json.Unmarshal([]byte(job.Get("request").String()), &q); err != nil {
		return nil, fmt.Errorf("the page's address is invalid: %w", err)
	}

	var files []inspect.Copy
	for i := range job.Get("files").Length() {
		file := job.Get("files").Index(i)
		entries := make([]byte, file.Get("bytes").Length())
		js.CopyBytesToGo(entries, file.Get("bytes"))
		files = append(files, inspect.Copy{Name: file.Get("name").String(), Entries: entries})
	}
	q.Entries = files[0].Entries
	q.Copies = files[1:]

	report, err := inspect.Run(context.Background(), q, postProgress())
	if err != nil {
		return nil, err
	}
	return json.Marshal(report)
}

// postProgress returns a function that posts each new percentage. It needs no lock, because
// WebAssembly has one thread.
func postProgress() inspect.Progress {
	var lastStage inspect.Stage
	var lastPercent int
	return func(stage inspect.Stage, done float64) {
		if percent := int(100 * done); stage != lastStage || percent != lastPercent {
			lastStage, lastPercent = stage, percent
			post(map[string]any{"stage": string(stage), "percent": percent})
		}
	}
}

func post(message map[string]any) { js.Global().Call("postMessage", message) }
