package repocheck

import (
	"os"
	"strings"
	"testing"
)

func TestEveryScriptIsInTheIndex(t *testing.T) {
	index, err := os.ReadFile("../README.md")
	if err != nil {
		t.Fatal(err)
	}
	scripts, err := os.ReadDir("..")
	if err != nil {
		t.Fatal(err)
	}

	for _, script := range scripts {
		name := strings.TrimSuffix(script.Name(), ".d")
		if name != "README.md" && !strings.HasPrefix(name, ".") && !strings.Contains(string(index), "`"+name+"`") {
			t.Errorf("scripts/README.md does not list %s", name)
		}
	}
}
