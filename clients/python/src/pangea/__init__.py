"""The client for Pangea, a multi-region database. Start with `Client` or `AsyncClient`."""

from ._batch import Batch as Batch
from ._blocking import Session as Session
from ._client import AsyncClient as AsyncClient
from ._client import Client as Client
from ._session import AsyncSession as AsyncSession
from ._types import Ack as Ack
from ._types import Attempt as Attempt
from ._types import Change as Change
from ._types import Conflict as Conflict
from ._types import Erasure as Erasure
from ._types import Expiry as Expiry
from ._types import Kind as Kind
from ._types import Matched as Matched
from ._types import OnBehind as OnBehind
from ._types import Record as Record
from ._types import TagQuery as TagQuery
from ._types import WriteOptions as WriteOptions
from .errors import BehindError as BehindError
from .errors import ConditionError as ConditionError
from .errors import NotAcknowledgedError as NotAcknowledgedError
from .errors import NotFoundError as NotFoundError
from .errors import NotModifiedError as NotModifiedError
from .errors import OlderBuildError as OlderBuildError
from .errors import PangeaError as PangeaError
from .errors import ProblemError as ProblemError
from .errors import SoldOutError as SoldOutError
from .errors import TakenError as TakenError
from .errors import UnknownOutcomeError as UnknownOutcomeError
from .errors import UnreachableError as UnreachableError

__version__ = "0.5.1"
