package main

import (
	"html/template"
	"strings"
	"testing"
)

const page = `{{define "main"}}<input{{if .On}} checked{{end}}>
{{- if .Failed}}
{{- .Failed}}<p role="alert">No.</p>
{{- else if .Busy}}<progress></progress>
{{- else}}{{range .Rows}}<a href="/{{with .}}{{.}}{{else}}none{{end}}">row</a>{{end}}
{{- end}}{{end}}`

func render(t *testing.T, text string, data map[string]any) (out string, reached []string) {
	t.Helper()
	record := func(id string) bool {
		reached = append(reached, id)
		return false
	}
	parsed := template.Must(template.New("").Funcs(template.FuncMap{"reached": record}).Parse(text))
	var b strings.Builder
	if err := parsed.ExecuteTemplate(&b, "main", data); err != nil {
		t.Fatal(err)
	}
	return b.String(), reached
}

func TestReportListsUnrenderedBranches(t *testing.T) {
	f, err := parseFile("page.html", page)
	if err != nil {
		t.Fatal(err)
	}

	var all []string
	for _, step := range []struct {
		data   map[string]any
		lists  string
		passes bool
	}{
		{map[string]any{"Rows": []string{"a"}}, "page.html:3: error: if .Failed", false},
		{map[string]any{"Failed": "x", "On": true}, "page.html:4: progress: if .Busy", false},
		{map[string]any{"Busy": true}, "page.html:5: other: else of with .", true},
	} {
		want, _ := render(t, page, step.data)
		got, reached := render(t, f.instrumented(), step.data)
		if got != want {
			t.Errorf("the instrumented page is %q, want %q", got, want)
		}

		all = append(all, reached...)
		var out strings.Builder
		err := report(&out, []templateFile{f}, all)
		if (err == nil) != step.passes || !strings.Contains(out.String(), step.lists) {
			t.Errorf("after %v, the report fails with %v, and should list %q:\n%s", step.data, err, step.lists, &out)
		}
	}
}
