package web

import (
	"fmt"
	"html"
	"html/template"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"pyvnode/node/base/explain"
)

// Form holds a form's values and errors, so that a page can show each error at its field and keep
// what the user typed. The parts in templates/forms.html render it. A nil Form reads as empty.
type Form struct {
	Values url.Values
	Errors []FieldError // in the order in which they were found
}

// FieldError is an error in a form. Field is empty if it concerns the whole form.
type FieldError struct{ Field, Message string }

// NewForm returns a form with initial values, given as pairs of name and value.
func NewForm(pairs ...string) *Form {
	f := &Form{Values: url.Values{}}
	for pair := range slices.Chunk(pairs, 2) {
		f.Values.Add(pair[0], pair[1])
	}
	return f
}

// TypedForm returns the form that was submitted.
func (x *Exchange) TypedForm() *Form {
	if x.PostForm == nil {
		return NewForm()
	}
	return &Form{Values: x.PostForm}
}

// Value returns a field's value without surrounding white space.
func (f *Form) Value(name string) string {
	if f == nil {
		return ""
	}
	return strings.TrimSpace(f.Values.Get(name))
}

// Has reports whether value is among a field's values.
func (f *Form) Has(name, value string) bool {
	return f != nil && slices.Contains(f.Values[name], value)
}

// Fail records an error at a field.
func (f *Form) Fail(name, message string) { f.Errors = append(f.Errors, FieldError{name, message}) }

// FailWith records the message and hint of err at a field.
func (f *Form) FailWith(name string, err error) {
	p := explain.Error(err)
	f.Fail(name, strings.TrimSpace(Sentence(p.Message)+" "+Sentence(p.Hint)))
}

// Failed reports whether the form has errors.
func (f *Form) Failed() bool { return f != nil && len(f.Errors) > 0 }

// Status returns the HTTP status of a page that shows the form.
func (f *Form) Status() int {
	if f.Failed() {
		return http.StatusUnprocessableEntity
	}
	return http.StatusOK
}

// Field is a form control with its label, hint and error.
type Field struct {
	Name, Value, Error string
	Label, Hint        any
	// Attributes are those of the control, except its value.
	Attributes template.HTMLAttr
}

// Field returns a field for rendering. The pairs are the names and values of the control's
// attributes, and "hint" with the text below the label. The value of a password is left out.
func (f *Form) Field(name string, label any, pairs ...any) (Field, error) {
	if len(pairs)%2 != 0 {
		return Field{}, fmt.Errorf("field %s: an attribute has no value", name)
	}
	field := Field{Name: name, Label: label}
	if f != nil {
		field.Value = f.Values.Get(name)
		if i := slices.IndexFunc(f.Errors, func(e FieldError) bool { return e.Field == name }); i >= 0 {
			field.Error = f.Errors[i].Message
		}
	}
	attributes := []string{attribute("id", name), attribute("name", name)}
	var describedBy []string
	for pair := range slices.Chunk(pairs, 2) {
		switch key, value := fmt.Sprint(pair[0]), pair[1]; {
		case key == "hint":
			field.Hint, describedBy = value, append(describedBy, name+"-hint")
		case value == true:
			attributes = append(attributes, key)
		case value != false:
			attributes = append(attributes, attribute(key, value))
			if key == "type" && value == "password" {
				field.Value = ""
			}
		}
	}
	if field.Error != "" {
		attributes, describedBy = append(attributes, `aria-invalid="true"`), append(describedBy, name+"-error")
	}
	if len(describedBy) > 0 {
		attributes = append(attributes, attribute("aria-describedby", strings.Join(describedBy, " ")))
	}
	field.Attributes = template.HTMLAttr(strings.Join(attributes, " "))
	return field, nil
}

// attribute renders an HTML attribute. The name comes from a template, and is trusted.
func attribute(name string, value any) string {
	text := fmt.Sprint(value)
	if _, escaped := value.(template.HTML); escaped {
		text = html.UnescapeString(text)
	}
	return name + `="` + html.EscapeString(text) + `"`
}
