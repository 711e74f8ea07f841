package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/lab"
)

// The programs of releases are names of pangea, and say so.
func TestCalled_IsWhatItsNameSays(t *testing.T) {
	for name := range strings.FieldsSeq("region router gen chaos lab toxiproxy-server pangea") {
		if got := commandForExecutableName(name).Name; got != name {
			t.Errorf("called %s it is %s", name, got)
		}
	}
	if got := commandForExecutableName("pangea-1.2").Name; got != "pangea" {
		t.Errorf("under a name of somebody's own it is %s", got)
	}
}

// What lab can do, pangea can: by the same name, in exp or in compose.
func TestPangea_HasAllOfLab(t *testing.T) {
	root := rootCommand()
	for _, c := range lab.Command().Commands {
		group, name, grouped := strings.Cut(c.Name, "-")
		if !grouped {
			group, name = "exp", c.Name
		}
		if root.Command(c.Name) == nil && root.Command(group).Command(name) == nil {
			t.Errorf("there is no %s", c.Name)
		}
	}
}

// Each command has a line of help, and a mistake is one line that names what there is.
func TestPangea_Explains(t *testing.T) {
	var walk func(path string, commands []*cli.Command)
	walk = func(path string, commands []*cli.Command) {
		for _, c := range commands {
			if c.Usage == "" || strings.HasSuffix(c.Usage, ".") {
				t.Errorf("%s %s: usage %q", path, c.Name, c.Usage)
			}
			walk(path+" "+c.Name, c.Commands)
		}
	}
	walk("pangea", rootCommand().Commands)
	for words, want := range map[string]string{
		"upp":                   "no command \"upp\": the commands are up,",
		"exp moon":              "no command \"moon\": the commands are all,",
		"unpack eu":             "`pangea unpack --region NAME`",
		"status --jsn":          "see `pangea status -help`",
		"chaos partition mars":  `"mars"`,
		"-root /nowhere verify": "`pangea up` writes one",
	} {
		var stdout, stderr strings.Builder
		args := append([]string{"pangea"}, strings.Fields(words)...)
		if words == "chaos partition mars" {
			args = slices.Insert(args, 1, "-root", "../..")
		}
		if code := program.Run(rootCommand(), args, &stdout, &stderr); code == 0 || strings.Count(stderr.String(), "\n") != 1 || !strings.Contains(stderr.String(), want) {
			t.Errorf("pangea %s: exit code %d, want one line with %q:\n%s", words, code, want, stderr.String())
		}
	}
}

func TestPangea_Help(t *testing.T) {
	for words, want := range map[string]string{"help": "start three regions", "help up": "pangea up [", "help exp lag": "pangea exp lag ["} {
		var stdout, stderr strings.Builder
		args := append([]string{"pangea"}, strings.Fields(words)...)
		if code := program.Run(rootCommand(), args, &stdout, &stderr); code != 0 || !strings.Contains(stdout.String(), want) {
			t.Errorf("pangea %s: exit code %d, want %q in\n%s%s", words, code, want, stdout.String(), stderr.String())
		}
	}
}

func TestPangea_HelpGroupsCommandsByPurpose(t *testing.T) {
	var help strings.Builder
	program.Run(rootCommand(), []string{"pangea", "--help"}, &help, &help)
	_, list, _ := strings.Cut(help.String(), "COMMANDS:")
	var firstWords []string
	for _, match := range regexp.MustCompile(`(?m)^ +(?:\d\. )?(\w[\w-]*)`).FindAllStringSubmatch(list, -1) {
		firstWords = append(firstWords, match[1])
	}
	want := strings.Fields(`
		Try     up demo down clean boards postgres sandbox compose
		Read    get put delete list watch conflicts export import
		Operate status logs psql verify world cert drain erase stock unpack
		Serve   region router witness
		Test    gen chaos nemesis bench exp toxiproxy-server`)
	if !slices.Equal(firstWords, want) {
		t.Errorf("headings and commands are %v, want %v:\n%s", firstWords, want, help.String())
	}
}

func TestPangea_Completes(t *testing.T) {
	for shell := range strings.FieldsSeq("bash zsh fish") {
		var stdout, stderr strings.Builder
		if code := program.Run(rootCommand(), []string{"pangea", "completion", shell}, &stdout, &stderr); code != 0 || !strings.Contains(stdout.String(), "pangea") {
			t.Errorf("completion %s: exit code %d: %s%s", shell, code, stdout.String(), stderr.String())
		}
	}
	for words, want := range map[string]string{"chaos": "partition:", "chaos kill": "postgres-eu", "-root ../.. drain": "eu"} {
		var stdout, stderr strings.Builder
		args := append([]string{"pangea", "-root", "../.."}, strings.Fields(words+" --generate-shell-completion")...)
		if program.Run(rootCommand(), args, &stdout, &stderr); !strings.Contains(stdout.String(), want) {
			t.Errorf("%s is completed to %q, want %s", words, stdout.String(), want)
		}
	}
}
