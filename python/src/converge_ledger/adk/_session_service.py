import asyncio
import copy
from collections.abc import Sequence
from typing import Any
from weakref import WeakValueDictionary

from google.adk.errors import StaleSessionError
from google.adk.errors.already_exists_error import AlreadyExistsError
from google.adk.errors.session_not_found_error import SessionNotFoundError
from google.adk.events import Event
from google.adk.platform.time import get_time
from google.adk.platform.uuid import new_uuid
from google.adk.sessions import BaseSessionService, Session, State
from google.adk.sessions.base_session_service import GetSessionConfig, ListSessionsResponse

from .. import ContextInfo, Token
from .._adapters.concurrently import concurrently
from .._adapters.connect import Target, connect
from .._adapters.erase import erase_contexts
from .._adapters.moved import is_copy
from .._adapters.names import id_of
from .._client.options import checked_call
from ._events import CREATED, Change, change_in, encode_created, encode_events, events_in
from ._layout import DELETION_REASON, Layout
from ._revision import Revision, revision_of, set_revision
from ._session_log import ConflictError, ErasedError, Head, Position, SessionLog
from ._shared_state import SharedState
from ._state_log import SNAPSHOT_BYTES, SNAPSHOT_INTERVAL, Extent, best_effort


class LedgerSessionService(BaseSessionService):
    """Stores ADK sessions in the ledger: a context for each session, and one each for app and user state."""

    @checked_call
    def __init__(self, url: Target = None, *, token: Token | None = None, prefix: str = "adk/") -> None:
        self._ledger = connect(url, token=token)
        self._layout = Layout(prefix)
        self._locks: WeakValueDictionary[tuple[asyncio.AbstractEventLoop, str], asyncio.Lock] = WeakValueDictionary()

    def context_of(self, *, app_name: str, user_id: str, session_id: str) -> str:
        """Returns the id of the context that stores a session."""
        # ADK's own services ignore white space around a session id.
        stripped = session_id.strip() if isinstance(session_id, str) else session_id
        return self._layout.session(app_name, user_id, stripped)

    async def create_session(
        self, *, app_name: str, user_id: str, state: dict[str, Any] | None = None, session_id: str | None = None
    ) -> Session:
        session = Session(
            app_name=app_name, user_id=user_id, id=session_id or "", state=state or {}, last_update_time=get_time()
        )
        session.id = session.id.strip() or new_uuid()
        log = self._log(app_name, user_id, session.id)
        payload = encode_created(session)
        position = await _create(log, payload)
        if position is None:
            raise AlreadyExistsError(f"Session with id {session.id} already exists.")
        change = change_in(CREATED, payload)
        await self._share(session, position, change)
        session.state = change.session
        set_revision(session, log.context, Revision(position, SNAPSHOT_BYTES - len(payload)))
        await self._add_shared_state(app_name, [session])
        return session

    async def get_session(
        self, *, app_name: str, user_id: str, session_id: str, config: GetSessionConfig | None = None
    ) -> Session | None:
        log = self._log(app_name, user_id, session_id)
        stored = await log.read()
        if stored.head is None:
            return None
        config = config or GetSessionConfig()
        has_all_events = config.num_recent_events is None and config.after_timestamp is None
        session = _session_at(stored.head, app_name, user_id, session_id.strip())
        set_revision(session, log.context, Revision(stored.head.position, stored.allowance, has_all_events))
        await self._repair(session, stored.head)
        session.events = await log.events(stored, config.num_recent_events, config.after_timestamp)
        await self._add_shared_state(app_name, [session])
        return session

    async def list_sessions(self, *, app_name: str, user_id: str | None = None) -> ListSessionsResponse:
        async def read(info: ContextInfo) -> Session | None:
            names = self._layout.names_in(app_name, info.context)
            if names is None:
                return None
            log = SessionLog(self._ledger, info.context)
            stored = await log.read(Extent.of(info))
            if stored.head is None:
                return None
            user, name = map(id_of, names)
            ids = await log.ids(stored.extent) if user is None or name is None else (user, name)
            if ids is None:
                return None
            session = _session_at(stored.head, app_name, *ids)
            set_revision(session, log.context, Revision(stored.head.position, stored.allowance, has_all_events=False))
            return session

        contexts = [info async for info in self._ledger.list(prefix=self._layout.sessions(app_name, user_id))]
        sessions = [session for session in await concurrently(contexts, read) if session is not None]
        sessions.sort(key=lambda session: (session.last_update_time, session.user_id, session.id))
        await self._add_shared_state(app_name, sessions)
        return ListSessionsResponse(sessions=sessions)

    async def delete_session(self, *, app_name: str, user_id: str, session_id: str) -> None:
        """Erases the session. App state, user state and memories stay."""
        context = self.context_of(app_name=app_name, user_id=user_id, session_id=session_id)
        await erase_contexts(self._ledger, [context], DELETION_REASON)

    async def get_user_state(self, *, app_name: str, user_id: str) -> dict[str, Any]:
        return await self._user_state(app_name, user_id).read()

    async def append_event(self, session: Session, event: Event) -> Event:
        await self._append(session, [event])
        return event

    async def append_events(self, session: Session, events: list[Event]) -> list[Event]:
        await self._append(session, events)
        return list(events)

    async def _append(self, session: Session, given: Sequence[Event]) -> None:
        events = [event for event in given if not event.partial]
        if not events:
            return
        log = self._log(session.app_name, session.user_id, session.id)
        # Tasks that share one Session object take turns, so that none of them is stale.
        lock = self._locks.setdefault((asyncio.get_running_loop(), log.context), asyncio.Lock())
        async with lock:
            key, payload = encode_events(events)
            if await _is_repeated(log, session, key, payload, events[0].id):
                return
            revision = revision_of(session, log.context) or await self._find_revision(session, log)
            follows, allowance, has_all_events = revision
            try:
                position = await log.link(follows, key, payload)
            except ConflictError:
                raise _stale(session) from None
            except ErasedError:
                raise _stale(session) if (await log.read()).head else _not_found(session) from None
            await self._share(session, position, change_in(key, payload))
            for event in events:
                await super().append_event(session, event)
            session.last_update_time = events[-1].timestamp
            allowance -= len(payload)
            set_revision(session, log.context, Revision(position, allowance, has_all_events))
            if allowance < 0 or position.sequence // SNAPSHOT_INTERVAL > follows.sequence // SNAPSHOT_INTERVAL:
                with best_effort(f"store a snapshot of {log.context}"):
                    set_revision(session, log.context, Revision(position, await log.compact(position), has_all_events))

    async def _find_revision(self, session: Session, log: SessionLog) -> Revision:
        """Checks a Session object that this service did not return, such as one that was rebuilt from JSON."""
        stored = await log.read()
        if stored.head is None:
            raise _not_found(session)
        if stored.head.update_time > session.last_update_time:
            newest = await log.events(stored, 1)
            if [event.id for event in newest] != [event.id for event in session.events[-1:]]:
                raise _stale(session)
        await self._repair(session, stored.head)
        return Revision(stored.head.position, stored.allowance)

    async def _share(self, session: Session, position: Position, change: Change) -> None:
        """Copies the app and user values of a link to their contexts. No link follows before this has ended."""
        deltas = self._shared_deltas(session, change)
        await concurrently(deltas, lambda pair: pair[0].change(position.content_hash, pair[1]))

    async def _repair(self, session: Session, head: Head) -> None:
        """Finishes `_share` for the newest link, whose writer may have been killed."""
        # The app and user values of a copied event are history: the copy has stored the current ones.
        if head.newest is not None and not is_copy(head.newest[0]):
            entry, change = head.newest
            await concurrently(self._shared_deltas(session, change), lambda pair: pair[0].repair(entry, pair[1]))

    def _shared_deltas(self, session: Session, change: Change) -> list[tuple[SharedState, dict[str, Any]]]:
        app, user = self._app_state(session.app_name), self._user_state(session.app_name, session.user_id)
        return [(shared, delta) for shared, delta in ((app, change.app), (user, change.user)) if delta]

    async def _add_shared_state(self, app_name: str, sessions: Sequence[Session]) -> None:
        users = list({session.user_id for session in sessions})
        states = [self._app_state(app_name), *(self._user_state(app_name, user) for user in users)]
        app_values, *user_values = await concurrently(states, SharedState.read)
        values_by_user = dict(zip(users, user_values, strict=True))
        for session in sessions:
            for prefix, values in (State.APP_PREFIX, app_values), (State.USER_PREFIX, values_by_user[session.user_id]):
                session.state.update({prefix + name: value for name, value in copy.deepcopy(values).items()})

    def _log(self, app_name: str, user_id: str, session_id: str) -> SessionLog:
        return SessionLog(self._ledger, self.context_of(app_name=app_name, user_id=user_id, session_id=session_id))

    def _app_state(self, app_name: str) -> SharedState:
        return SharedState(self._ledger, self._layout.app_state(app_name))

    def _user_state(self, app_name: str, user_id: str) -> SharedState:
        return SharedState(self._ledger, self._layout.user_state(app_name, user_id))


async def _create(log: SessionLog, payload: bytes) -> Position | None:
    """Returns None if the session exists."""
    while (stored := await log.read()).head is None:
        try:
            return await log.link(Position(stored.extent.floor), CREATED, payload)
        except ConflictError:
            break
        except ErasedError:
            if (await log.extent()).floor == stored.extent.floor:
                raise
    return None


async def _is_repeated(log: SessionLog, session: Session, key: str, payload: bytes, first_id: str) -> bool:
    """Returns whether equal events are stored already. Reads only if the Session object has the first event's id."""
    if all(event.id != first_id for event in session.events):
        return False
    stored = await log.events(await log.read())
    return all(event in stored for event in events_in(key, payload))


def _session_at(head: Head, app_name: str, user_id: str, session_id: str) -> Session:
    return Session(
        app_name=app_name, user_id=user_id, id=session_id, state=head.state, last_update_time=head.update_time
    )


def _stale(session: Session) -> StaleSessionError:
    return StaleSessionError(
        f"Session {session.id} has been modified in storage since it was loaded. "
        "The event was not stored: call get_session, and append to its result."
    )


def _not_found(session: Session) -> SessionNotFoundError:
    return SessionNotFoundError(f"Session {session.id} not found.")
