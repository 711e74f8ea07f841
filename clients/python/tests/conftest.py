import pytest

from pangea.testing import Sandbox


@pytest.fixture(scope="session")
def pangea_sandbox():
    indexes = {"top": {"class": "counter", "prefix": "likes:"}}
    with Sandbox(regions=["us", "ap"], indexes=indexes) as sandbox:
        yield sandbox


@pytest.fixture
def db(pangea_client):
    return pangea_client.session().with_timeout(60)
