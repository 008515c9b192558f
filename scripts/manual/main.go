// Manual copies the documents into a directory for packaging. Run it in the repository's root:
//
//	go run ./scripts/manual DIR
//
// The documents link to source files, which a package would lack. It copies those to DIR/source, and
// adjusts the links.
package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// link matches a relative link in Markdown, up to its fragment or its end.
var link = regexp.MustCompile(`\]\(([^):#\s]+)([#)])`)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: manual DIR")
		os.Exit(2)
	}
	if err := run(context.Background(), os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, dir string) error {
	out, err := exec.CommandContext(ctx, "git", "ls-files", "-z").Output()
	if err != nil {
		return fmt.Errorf("list the tracked files: %w", err)
	}
	return write(".", strings.Split(string(out), "\x00"), dir)
}

// write copies the documents among a repository's files to dir, with everything that they link to.
func write(root string, files []string, dir string) error {
	queue := slices.DeleteFunc(slices.Clone(files), func(file string) bool { return !isDocument(file) })
	for i := 0; i < len(queue); i++ {
		file := queue[i]
		content, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			return err
		}

		if path.Ext(file) == ".md" {
			text, targets := relink(file, string(content))
			content = []byte(text)
			for _, other := range files {
				linked := targets[other] || targets[path.Dir(other)]
				if linked && !slices.Contains(queue, other) {
					queue = append(queue, other)
				}
			}
		}

		if err := save(filepath.Join(dir, packagedPath(file)), content, filepath.Join(root, file)); err != nil {
			return fmt.Errorf("copy %s: %w", file, err)
		}
	}
	return nil
}

func isDocument(file string) bool {
	atRoot := path.Dir(file) == "." && path.Ext(file) == ".md"
	return atRoot || strings.HasPrefix(file+"/", "docs/")
}

// packagedPath returns where a file of the repository is in the manual.
func packagedPath(file string) string {
	if isDocument(file) {
		return file
	}
	return path.Join("source", file)
}

// relink returns a document with its links adjusted, and the repository's paths that they name.
func relink(file, text string) (adjusted string, targets map[string]bool) {
	targets = map[string]bool{}
	adjusted = link.ReplaceAllStringFunc(text, func(found string) string {
		parts := link.FindStringSubmatch(found)
		target := path.Join(path.Dir(file), parts[1])
		targets[target] = true
		if isDocument(file) == isDocument(target) {
			return found
		}

		toRoot := strings.Repeat("../", strings.Count(packagedPath(file), "/"))
		return "](" + toRoot + packagedPath(target) + parts[2]
	})
	return adjusted, targets
}

// save writes a file with the permissions of its original, so that scripts stay executable.
func save(file string, content []byte, original string) error {
	info, err := os.Stat(original)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, content, info.Mode().Perm())
}
