package terminal

import (
	"strings"
	"testing"
)

func TestExamples(t *testing.T) {
	t.Parallel()
	long := "  pyvnode " + strings.Repeat("x", 55)
	for name, test := range map[string]struct{ text, want string }{
		"short":         {"  pyvnode run", "  pyvnode run\n"},
		"continued":     {"  pyvnode run \\\n    --alone", "  pyvnode run \\\n    --alone\n"},
		"double quotes": {long + ` "a b c d e f g"`, long + " \\\n    \"a b c d e f g\"\n"},
		"single quotes": {long + ` k='{"a": 1, "b": 2}'`, long + " \\\n    k='{\"a\": 1, \"b\": 2}'\n"},
	} {
		if got := examples(test.text); got != test.want {
			t.Errorf("%s: got\n%swant\n%s", name, got, test.want)
		}
	}
}
