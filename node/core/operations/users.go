package operations

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// Inputs and outputs of the operations on users.
type (
	// Login is a user's name and password.
	Login struct {
		Name, Password string
	}
	// NewUser describes a person's account, or a replicator's.
	NewUser struct {
		Login
		Admin bool
		// Original lets the user log in with original clients, whose logins can be intercepted.
		Original bool
		// From makes the user a replicator, which may log in from those addresses.
		From []netip.Prefix
	}
	// Switch turns a user's flag on or off.
	Switch struct {
		Name string
		On   bool
	}
	// RoleChange gives and takes roles.
	RoleChange struct {
		Name       string
		Give, Take users.Roles
	}
	// OwnAccount is a change by a logged-in user: a new password, or a new factor and its code.
	OwnAccount struct {
		User           users.User
		Password, Code string
		Factor         *users.Enrolment
	}
	// TokenRequest asks for an API token.
	TokenRequest struct {
		Name     string
		Days     int
		ReadOnly bool
	}
	// NewProgram asks for a program's account, with its first token.
	NewProgram struct {
		TokenRequest
		Roles users.Roles
	}
	// NewToken is an API token with its secret.
	NewToken struct {
		users.Token
		Text string `json:"token"`
	}
)

// The operations on users.
var (
	AddUser     = Action(&Table, Changing("user added", users.Admin), addUser)
	AddProgram  = Define(&Table, Changing("user added", users.Admin), addProgram)
	ChangeRoles = Define(&Table, Changing("user role", users.Admin), changeRoles)

	DeleteUser = Action(&Table, Changing("user deleted", users.Admin),
		func(ctx context.Context, c *Call, a *users.Accounts, name string) error {
			c.On = name
			return a.Delete(ctx, name, c.accountRules()...)
		})
	DisableUser = Action(&Table, Changing("user disabled", users.Admin),
		func(ctx context.Context, c *Call, a *users.Accounts, in Switch) error {
			c.On = in.Name
			if !in.On {
				c.What = "user enabled"
			}
			return a.SetDisabled(ctx, in.Name, in.On, c.accountRules()...)
		})
	SetWebOnly = Action(&Table, Changing("user web-only", users.Admin),
		func(ctx context.Context, c *Call, a *users.Accounts, in Switch) error {
			c.On = in.Name
			if !in.On {
				c.What = "user not-web-only"
			}
			return a.SetWebOnly(ctx, in.Name, in.On)
		})
	SetPassword = Action(&Table, Changing("user password-changed", users.Admin),
		func(ctx context.Context, c *Call, a *users.Accounts, in Login) error {
			c.On = in.Name
			if err := c.checkPassword(in.Password); err != nil {
				return err
			}
			return a.SetPassword(ctx, in.Name, in.Password)
		})
	SetOwnPassword = Define(&Table, Changing("user password-changed", anyUser),
		func(ctx context.Context, c *Call, a *users.Accounts, in OwnAccount) (users.User, error) {
			c.On = in.User.Name
			if err := c.checkPassword(in.Password); err != nil {
				return users.User{}, err
			}
			return a.ChangePassword(ctx, in.User, in.Password)
		})
	EnrolUser = Define(&Table, Changing("user enrol", users.Admin),
		func(ctx context.Context, c *Call, a *users.Accounts, name string) (*users.Enrolment, error) {
			c.On = name
			return a.Enrol(ctx, name)
		})
	EnrolSelf     = Action(&Table, Changing("user enrol", anyUser), acceptFactor)
	EnrolWithCode = Action(&Table, Changing("user enrol", users.Admin), acceptFactor)

	MakeLoginCode = Define(&Table, Changing("web login", users.Admin).Leniently(),
		func(ctx context.Context, c *Call, issue func(context.Context, string) (*health.WebLogin, error), name string) (*health.WebLogin, error) {
			c.On = name
			return issue(ctx, name)
		})
	MakeToken = Define(&Table, Changing("web token made", users.Admin),
		func(ctx context.Context, c *Call, a *users.Accounts, in TokenRequest) (t NewToken, err error) {
			c.On = in.Name
			c.Detail = "for " + problem.Plural(in.Days, "day", "days")
			t.Token, t.Text, err = a.AddToken(ctx, in.Name, in.life(), in.ReadOnly)
			return t, err
		})
	RevokeToken = Define(&Table, Changing("web token revoked", users.Admin),
		func(ctx context.Context, c *Call, a *users.Accounts, id string) (users.Token, error) {
			c.On = id
			return a.RevokeToken(ctx, id)
		})
)

func acceptFactor(ctx context.Context, c *Call, a *users.Accounts, in OwnAccount) error {
	c.On = in.User.Name
	return a.AcceptFactor(ctx, in.User, in.Factor, in.Code)
}

func addUser(ctx context.Context, c *Call, a *users.Accounts, in NewUser) error {
	c.On = in.Name
	if err := c.checkPassword(in.Password); err != nil {
		return err
	}
	if len(in.From) > 0 {
		return a.AddReplicator(ctx, in.Name, in.Password, in.From)
	}

	var flags users.Flags
	if in.Admin {
		flags |= users.Administrator
	}
	if !in.Original {
		if err := users.CheckWebPassword(in.Password); err != nil { // the user could log in nowhere
			return err
		}
		flags |= users.WebOnly
	}
	return a.Add(ctx, in.Name, in.Password, flags)
}

func (r TokenRequest) life() time.Duration { return time.Duration(r.Days) * 24 * time.Hour }

func addProgram(ctx context.Context, c *Call, a *users.Accounts, in NewProgram) (t NewToken, err error) {
	c.On = in.Name
	c.Detail = fmt.Sprintf("a program with the roles %v, and a token for %s", in.Roles, problem.Plural(in.Days, "day", "days"))
	t.Token, t.Text, err = users.AddProgram(ctx, a, in.Name, in.Roles, in.life(), in.ReadOnly)
	return t, err
}

func changeRoles(ctx context.Context, c *Call, a *users.Accounts, in RoleChange) (users.User, error) {
	c.On = in.Name
	c.Detail = fmt.Sprintf("given %v, taken %v", in.Give, in.Take)
	if c.Way == journal.Web && in.Name == c.Name && in.Take.Has(users.Admin) {
		return users.User{}, problem.Refuse(problem.ClassUsage, "usage", "another administrator can do it", "you cannot remove your own role admin")
	}
	return a.ChangeRoles(ctx, in.Name, in.Give, in.Take)
}

// accountRules keeps console users from locking everybody out. The operator cannot be locked out.
func (c Caller) accountRules() []users.Rule {
	if c.Way != journal.Web {
		return nil
	}
	return []users.Rule{users.KeepAdministrator}
}

// checkPassword enforces the console's minimum length. The operator may set shorter passwords,
// because original clients come with them.
func (c Caller) checkPassword(password string) error {
	if c.Way != journal.Web {
		return nil
	}
	return users.CheckWebPassword(password)
}
