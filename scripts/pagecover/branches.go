package main

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"text/template/parse"
)

// Kinds of branches, by what they show.
const (
	progressKind     = "progress"
	errorKind        = "error"
	confirmationKind = "confirmation"
	otherKind        = "other"
)

// kindMarkup recognises the kinds by their markup. The first match counts.
var kindMarkup = []struct {
	kind   string
	markup *regexp.Regexp
}{
	{progressKind, regexp.MustCompile(`<progress|template "(job-)?progress"`)},
	{errorKind, regexp.MustCompile(`note "bad"|class="(note bad|error)|role="alert"|template "(problem|errors)"`)},
	{confirmationKind, regexp.MustCompile(`note "good"|class="note good|role="status"|name="sure"`)},
}

// templateFile is a file of templates, with its branches in the order of its text.
type templateFile struct {
	path     string
	text     string
	branches []branch
}

// branch is the body of a template, or of an if, with, range or else.
type branch struct {
	id        string // It survives edits of other branches.
	offset    int
	line      int
	condition string
	kind      string
}

// readTemplates parses the files in all directories named "templates" below root.
func readTemplates(root string) (all []templateFile, err error) {
	err = filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Base(filepath.Dir(path)) != "templates" {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		f, err := parseFile(filepath.ToSlash(path), string(text))
		all = append(all, f)
		return err
	})
	return all, err
}

func parseFile(path, text string) (templateFile, error) {
	f := templateFile{path: path, text: text}
	trees := map[string]*parse.Tree{}
	parser := parse.New(filepath.Base(path))
	parser.Mode = parse.SkipFuncCheck
	if _, err := parser.Parse(text, "", "", trees); err != nil {
		return f, fmt.Errorf("%s: %w", path, err)
	}
	for name, tree := range trees {
		if !parse.IsEmptyTree(tree.Root) {
			f.addList(tree.Root, fmt.Sprintf("define %q", name))
		}
	}

	slices.SortFunc(f.branches, func(a, b branch) int { return a.offset - b.offset })
	earlier := map[string]int{} // the number of branches with each condition
	for i := range f.branches {
		b := &f.branches[i]
		sum := sha256.Sum256(fmt.Append(nil, path, b.condition, earlier[b.condition]))
		b.id = fmt.Sprintf("%x", sum[:8])
		earlier[b.condition]++
	}
	return f, nil
}

// addList adds a list of nodes as a branch, and the branches within it.
func (f *templateFile) addList(list *parse.ListNode, condition string) {
	if list == nil || len(list.Nodes) == 0 {
		return
	}
	var own strings.Builder // the markup outside inner branches
	for _, node := range list.Nodes {
		switch n := node.(type) {
		case *parse.IfNode:
			f.addControl("if", &n.BranchNode)
		case *parse.WithNode:
			f.addControl("with", &n.BranchNode)
		case *parse.RangeNode:
			f.addControl("range", &n.BranchNode)
		default:
			own.WriteString(n.String())
		}
	}

	offset := int(list.Pos)
	if strings.HasSuffix(strings.TrimSpace(f.text[:offset]), "else") { // "else if" has no body of its own
		return
	}
	f.branches = append(f.branches, branch{
		offset:    offset,
		line:      1 + strings.Count(f.text[:offset], "\n"),
		condition: condition,
		kind:      kindOf(own.String()),
	})
}

func (f *templateFile) addControl(keyword string, n *parse.BranchNode) {
	condition := keyword + " " + n.Pipe.String()
	f.addList(n.List, condition)
	f.addList(n.ElseList, "else of "+condition)
}

func kindOf(markup string) string {
	for _, k := range kindMarkup {
		if k.markup.MatchString(markup) {
			return k.kind
		}
	}
	return otherKind
}
