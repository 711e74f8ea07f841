"""Run by `check slow` outside the checkout, where only the wheel, its dependencies and pytest are installed."""

import re
import sys
from importlib import metadata
from pathlib import Path

import pangea


def test_the_package_is_installed_with_types():
    assert Path(pangea.__file__).is_relative_to(sys.prefix)
    assert Path(pangea.__file__).with_name("py.typed").exists()


def test_the_examples_of_the_readme_run(pangea_sandbox, pangea_client, capsys):
    readme = metadata.distribution("pangea-db").read_text("METADATA")
    db = pangea_client.session()
    for example in re.findall(r"```python\n(.*?)```", readme, re.DOTALL):
        exec(example.replace("http://localhost:8101", pangea_sandbox.regions["us"]), {"pangea": pangea, "db": db})
    assert capsys.readouterr().out == "{'name': 'Ada'} 1\nada {'name': 'Ada'}\nbob {'name': 'Bob'}\n"
    assert db.profile("badges:ada") == ["gold"]
    assert db.prefs(db.handle("ada")) == {"country": "GB"}
