package promisetest

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Fields is the tree of a JSON object's fields. A key is NAME:TYPE, or NAME if the type is unknown.
//
// A type is string, number, bool, object, null or any, or one of those after [] or map[]. An empty
// list has the type []. Alternatives are separated by |, and "absent" is one if the field is omitted
// when empty. A name has several keys if it occurs with several types.
type Fields map[string]Fields

// Add merges more into f.
func (f Fields) Add(more Fields) {
	for name, inside := range more {
		if f[name] == nil {
			f[name] = Fields{}
		}
		f[name].Add(inside)
	}
}

// Breaks describes the fields of a release that f has lost, or has with an incompatible type.
func (f Fields) Breaks(released Fields) []string {
	var all []string
	for key, inside := range released {
		name, was, _ := strings.Cut(key, ":")
		types := f.typesOf(name)
		compatible := slices.DeleteFunc(slices.Clone(types), func(is string) bool { return !allows(was, is) })
		newlyNull := slices.Contains(types, "null") && released[name+":null"] == nil

		switch {
		case len(types) == 0:
			all = append(all, name+" is gone")
		case len(compatible) == 0 || newlyNull:
			all = append(all, fmt.Sprintf("%s was %s and is %s", name, was, strings.Join(types, " or ")))
		case !slices.Equal(compatible, []string{emptyList}): // an empty list has no fields to compare
			merged := Fields{}
			for _, is := range compatible {
				merged.Add(f[strings.TrimSuffix(name+":"+is, ":")])
			}
			for _, broken := range merged.Breaks(inside) {
				all = append(all, name+"."+broken)
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// emptyList is the type of a list without elements, and the prefix of all other list types.
const emptyList = "[]"

// typesOf returns the types with which a name occurs.
func (f Fields) typesOf(name string) (types []string) {
	for key := range f {
		if n, is, _ := strings.Cut(key, ":"); n == name {
			types = append(types, is)
		}
	}
	slices.Sort(types)
	return types
}

// allows reports whether a program that expects one type can read every value of another.
func allows(was, is string) bool {
	switch {
	case was == "": // a name without a type, such as a setting
		return true
	case strings.HasPrefix(is, emptyList) && (was == emptyList || was == "[]any" || was == "null"): // a null list may be corrected
		return true
	case is == emptyList:
		return strings.HasPrefix(was, emptyList)
	}

	allowed := strings.Split(was, "|")
	for one := range strings.SplitSeq(is, "|") {
		if !slices.Contains(allowed, one) && (allowed[0] != "any" || one == "absent") {
			return false
		}
	}
	return true
}

// String formats the fields as {a b{c d}}.
func (f Fields) String() string {
	var texts []string
	for _, name := range slices.Sorted(maps.Keys(f)) {
		text := name
		if len(f[name]) > 0 {
			text += f[name].String()
		}
		texts = append(texts, text)
	}
	return "{" + strings.Join(texts, " ") + "}"
}

// Read parses the output of [Fields.String]. Words outside braces are read as field names too.
func Read(text string) Fields {
	within := []Fields{{}}
	last := ""
	for _, word := range regexp.MustCompile(`[{}]|[^{} ]+`).FindAllString(text, -1) {
		top := within[len(within)-1]
		switch word {
		case "{":
			if last == "" { // the outermost brace
				continue
			}
			within = append(within, top[last])
		case "}":
			if len(within) > 1 {
				within = within[:len(within)-1]
			}
		default:
			top[word] = Fields{}
			last = word
		}
	}
	return within[0]
}
