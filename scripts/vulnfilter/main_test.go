package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
)

func TestRun(t *testing.T) {
	report := func(id, fixed, function string) string {
		return fmt.Sprintf(`{"finding":{"osv":%q,"fixed_version":%q,"trace":[{"function":%q}]}}`, id, fixed, function)
	}
	accepted := report("GO-2024-3218", "", "New")

	for _, test := range []struct{ name, report, wantErr string }{
		{"clean", `{"config":{}}`, ""},
		{"exception", accepted, ""},
		{"imported but not called", report("GO-0000-0001", "v1.0.1", ""), ""},
		{"called", accepted + report("GO-0000-0001", "", "Parse"), "GO-0000-0001"},
		{"exception with a fix", report("GO-2024-3218", "v1.0.1", "New"), "fixed in v1.0.1"},
		{"empty", "", "EOF"},
		{"truncated", accepted + `{"finding":`, "EOF"},
	} {
		err := run(strings.NewReader(test.report), io.Discard)
		if (err == nil) != (test.wantErr == "") || !strings.Contains(fmt.Sprint(err), test.wantErr) {
			t.Errorf("%s: error %v, want %q", test.name, err, test.wantErr)
		}
	}
}

func TestExceptionsAreAssessed(t *testing.T) {
	policy, err := os.ReadFile("../../SECURITY.md")
	if err != nil {
		t.Fatal(err)
	}
	for id := range exceptions {
		if !strings.Contains(string(policy), id) {
			t.Errorf("SECURITY.md does not assess %s", id)
		}
	}
}
