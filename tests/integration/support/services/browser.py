# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Control Debian's headless Chromium with the DevTools protocol over a pipe, without a library or a port."""

from __future__ import annotations

import base64
import fcntl
import json
import os
import pathlib
import select
import shutil
import signal
import time
import typing as t

from testbed import paths
from tools.support import apt

Object = dict[str, t.Any]
PACKAGES = pathlib.Path(__file__).parents[4] / "requirements/browser-packages.txt"
# The sandbox is off because tests run as root. Other flags stop the browser's own network requests.
FLAGS = (
    "--headless=new",
    "--no-sandbox",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-extensions",
    "--hide-scrollbars",
    "--remote-debugging-pipe",
)
TIMEOUT_SECONDS = 60.0  # generous, because test machines are slow


def ensure_chromium() -> str:
    """Return the path of Chromium. Install it first if it is missing, which needs the right to run apt."""
    paths.CACHE_DIR.mkdir(parents=True, exist_ok=True)
    with open(paths.CACHE_DIR / "browser.lock", "w") as lock:  # tests run in parallel
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not shutil.which("chromium"):
            apt.install_packages(PACKAGES)
    path = shutil.which("chromium")
    assert path, "chromium is not installed"
    return path


class Browser:
    """A Chromium process with its own profile, as a context manager that kills the process on exit."""

    def __init__(self, folder: pathlib.Path) -> None:
        """Start Chromium, with its profile and log file in ``folder``."""
        to_browser, from_browser = os.pipe(), os.pipe()  # each is (read end, write end)
        command = [ensure_chromium(), *FLAGS, f"--user-data-dir={folder / 'profile'}", "about:blank"]
        log = os.open(folder / "chromium.log", os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
        files = [
            (os.POSIX_SPAWN_DUP2, log, 1),
            (os.POSIX_SPAWN_DUP2, log, 2),
            (os.POSIX_SPAWN_DUP2, to_browser[0], 3),
            (os.POSIX_SPAWN_DUP2, from_browser[1], 4),
        ]
        for pipe in (*to_browser, *from_browser):  # Chromium inherits only the copies at descriptors 3 and 4
            os.set_inheritable(pipe, False)
        self._pid = os.posix_spawn(
            command[0], command, {**os.environ, "HOME": str(folder)}, file_actions=files, setsid=True
        )
        for descriptor in (to_browser[0], from_browser[1], log):
            os.close(descriptor)
        self._write_fd, self._read_fd = to_browser[1], from_browser[0]
        self._buffer, self._last_request_id = b"", 0
        self.events: list[Object] = []

    def __enter__(self) -> Browser:
        return self

    def __exit__(self, *_exc: object) -> None:
        os.killpg(self._pid, signal.SIGKILL)
        os.waitpid(self._pid, 0)
        os.close(self._write_fd)
        os.close(self._read_fd)

    def call(self, method: str, session: str = "", **parameters: t.Any) -> Object:
        """Send a DevTools command and return its result. Events that arrive first are added to ``events``."""
        self._last_request_id += 1
        request = {
            "id": self._last_request_id,
            "method": method,
            "params": parameters,
            **({"sessionId": session} if session else {}),
        }
        os.write(self._write_fd, json.dumps(request).encode() + b"\0")
        while True:
            message = self._read_message(method)
            if message.get("id") == self._last_request_id:
                assert "error" not in message, f"{method}: {message['error']}"
                return t.cast(Object, message["result"])
            self.events.append(message)

    def wait_for_event(self, method: str) -> None:
        """Wait for a DevTools event, unless it is already in ``events``."""
        while not any(event.get("method") == method for event in self.events):
            self.events.append(self._read_message(method))

    def _read_message(self, waiting_for: str) -> Object:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while b"\0" not in self._buffer:
            ready = select.select([self._read_fd], [], [], max(0.0, deadline - time.monotonic()))[0]
            assert ready, f"the browser did not respond while the test waited for {waiting_for}"
            chunk = os.read(self._read_fd, 1 << 16)
            assert chunk, f"the browser exited while the test waited for {waiting_for}"
            self._buffer += chunk
        message, _end, self._buffer = self._buffer.partition(b"\0")
        return t.cast(Object, json.loads(message))


class Tab:
    """A page that is open at a given screen width, in light or dark mode."""

    def __init__(self, browser: Browser, url: str, width: int, dark: bool) -> None:
        self._browser, self._width = browser, width
        target = browser.call("Target.createTarget", url="about:blank")["targetId"]
        self._session = browser.call("Target.attachToTarget", targetId=target, flatten=True)["sessionId"]
        for domain in ("Page", "Runtime", "Network", "Log"):
            self._call(f"{domain}.enable")
        self._call(
            "Emulation.setDeviceMetricsOverride",
            width=width,
            height=900,
            deviceScaleFactor=2 if width < 600 else 1,
            mobile=width < 600,
        )
        media = [{"name": "prefers-color-scheme", "value": "dark" if dark else "light"}]
        self._call("Emulation.setEmulatedMedia", media="screen", features=media)
        browser.events.clear()
        self._call("Page.navigate", url=url)
        browser.wait_for_event("Page.loadEventFired")
        self.evaluate("document.fonts.ready.then(() => true)")

    def _call(self, method: str, **parameters: t.Any) -> Object:
        return self._browser.call(method, self._session, **parameters)

    def evaluate(self, expression: str) -> t.Any:
        """Return the value of a JavaScript expression in the page. A promise is awaited."""
        response = self._call(
            "Runtime.evaluate", expression=expression, returnByValue=True, awaitPromise=True
        )
        assert "exceptionDetails" not in response, response["exceptionDetails"]
        return response["result"].get("value")

    def save_screenshot(self, path: pathlib.Path) -> None:
        """Save a PNG screenshot of the full page."""
        height = self.evaluate("document.documentElement.scrollHeight")
        clip = {"x": 0, "y": 0, "width": self._width, "height": height, "scale": 1}
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(
            base64.b64decode(
                self._call("Page.captureScreenshot", format="png", captureBeyondViewport=True, clip=clip)[
                    "data"
                ]
            )
        )

    @property
    def requested_urls(self) -> list[str]:
        """The URLs that the page has requested since it was opened."""
        return [
            event["params"]["request"]["url"]
            for event in self._browser.events
            if event.get("method") == "Network.requestWillBeSent"
        ]

    @property
    def console_events(self) -> list[Object]:
        """The page's console messages, browser log entries and uncaught exceptions."""
        methods = ("Runtime.consoleAPICalled", "Runtime.exceptionThrown", "Log.entryAdded")
        return [event for event in self._browser.events if event.get("method") in methods]
