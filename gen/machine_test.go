package gen

import "testing"

func TestMachine_NamesItsProcessor(t *testing.T) {
	for info, want := range map[string]string{
		"processor\t: 0\nmodel\t\t: 85\nmodel name\t: Intel(R) Xeon(R)  CPU @ 2.80GHz\n\nmodel name\t: other\n": "2 cores of Intel(R) Xeon(R) CPU @ 2.80GHz, linux/amd64",
		"processor\t: 0\nCPU part\t: 0xd0c\n": "2 cores, linux/amd64",
		"":                                    "2 cores, linux/amd64",
	} {
		m := Machine{Cores: 2, Processor: cpuModel(info), Platform: "linux/amd64"}
		if got := m.DescribeHardware(); got != want {
			t.Errorf("with %q the machine is %q, want %q", info, got, want)
		}
	}
}
