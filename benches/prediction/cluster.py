"""The processes of a system, all on 127.0.0.1."""

import os
import shlex
import shutil
import signal
import socket
import subprocess
import time
from contextlib import suppress
from pathlib import Path

HERE = Path(__file__).parent
POSTGRES, COLLECTOR, PROMETHEUS = 28415, 28417, 28418
INHERITED = ("PATH", "NODE_PATH", "LANG", "PYTHONDONTWRITEBYTECODE")
ENVIRONMENT = {
    "OTEL_EXPORTER_OTLP_ENDPOINT": f"http://127.0.0.1:{COLLECTOR}",
    "OTEL_EXPORTER_OTLP_PROTOCOL": "http/protobuf",
    "OTEL_METRICS_EXPORTER": "none",
    "OTEL_LOGS_EXPORTER": "none",
    "OTEL_NODE_RESOURCE_DETECTORS": "env,serviceinstance",
    "OTEL_BSP_SCHEDULE_DELAY": "1000",
} | {name: os.environ[name] for name in INHERITED if name in os.environ}


def put_first(pid: int) -> None:
    """Gives a process and its session the CPU before all others. Needs root."""
    os.setpriority(os.PRIO_PROCESS, pid, -20)
    Path(f"/proc/{pid}/autogroup").write_text("-20")


def go_first() -> None:
    """Puts this process first in a session of its own, so that no other process gains by it."""
    if os.getsid(0) != os.getpid():
        try:
            os.setsid()
        except PermissionError:
            raise SystemExit("--first needs a session of its own: use `setsid --wait`") from None
    put_first(os.getpid())


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def becomes_free(port: int) -> bool:
    """Workers end after their master."""
    deadline = time.monotonic() + 5
    while is_listening(port):
        if time.monotonic() > deadline:
            return False
        time.sleep(0.1)
    return True


class Cluster:
    """Runs the programs in `app`. Their logs, data and settings are in `work`."""

    def __init__(self, app: Path, work: Path, variables: dict[str, str]) -> None:
        self.environment = ENVIRONMENT | variables
        self.app = app
        self.work = work
        self.ended_cpu_s = 0.0
        self.database = app.parent.name
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.commands: dict[str, tuple[int, str, dict[str, str]]] = {}

    def start(self, name: str, port: int, command: str, **variables: str) -> None:
        """Returns once `port` accepts connections."""
        if is_listening(port):
            raise RuntimeError(f"port {port}, which {name} needs, is in use")
        self.commands[name] = (port, command, variables)
        is_postgres = name == "postgres"
        log = self.work / f"{name}.log"
        with log.open("a") as output:
            process = self.processes[name] = subprocess.Popen(
                shlex.split(command),
                cwd=self.work if is_postgres else self.app,
                env=self.environment | variables,
                user=self.postgres_user() if is_postgres else None,
                process_group=0,
                stdout=output,
                stderr=output,
            )
        deadline = time.monotonic() + 120
        while not is_listening(port):
            if process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f"{name} does not start:\n{log.read_text()[-2000:]}")
            time.sleep(0.1)

    def start_pinned(
        self, name: str, cores: str, command: str, variables: dict[str, str], sockets: list[int]
    ) -> None:
        """Linux shares a core evenly among sessions, as it does among containers."""
        with (self.work / f"{name}.log").open("a") as output:
            process = self.processes[name] = subprocess.Popen(
                ["taskset", "--cpu-list", cores, *shlex.split(command)],
                cwd=self.app,
                env=variables | self.environment,
                start_new_session=True,
                pass_fds=sockets,
                stdout=output,
                stderr=output,
            )
        if os.getpriority(os.PRIO_PROCESS, 0) == -20:
            put_first(process.pid)

    def check(self) -> None:
        for name, process in self.processes.items():
            if process.poll() is not None:
                log = (self.work / f"{name}.log").read_text()
                raise RuntimeError(f"{name} has ended:\n{log[-2000:]}")

    def kill(self, name: str) -> None:
        self.ended_cpu_s += self.cpu_of(name)
        process = self.processes.pop(name)
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGINT if name == "postgres" else signal.SIGKILL)
        process.wait()

    def restart(self, name: str) -> None:
        port, command, variables = self.commands[name]
        becomes_free(port)
        self.start(name, port, command, **variables)

    def close(self) -> None:
        for name in reversed(list(self.processes)):
            self.kill(name)

    def run(self, *command: object) -> None:
        subprocess.run([str(part) for part in command], check=True, stdout=subprocess.DEVNULL)

    def configure(self, name: str, replacements: dict[str, str]) -> Path:
        """Copies a file of settings, with addresses on loopback for those of Compose."""
        text = (self.app / name).read_text()
        for old, new in replacements.items():
            text = text.replace(old, new)
        (self.work / name).write_text(text)
        return self.work / name

    @staticmethod
    def postgres_user() -> str | None:
        return "postgres" if os.getuid() == 0 else None

    def start_postgres(self) -> None:
        """The database and its owner have the name of the system."""
        data = self.work / "postgres"
        data.mkdir()
        if user := self.postgres_user():
            self.work.chmod(0o755)
            shutil.chown(data, user)
        initdb = ["initdb", "-A", "trust", "-U", "postgres", "-E", "UTF8", "-N", str(data)]
        subprocess.run(initdb, user=user, cwd=self.work, check=True, stdout=subprocess.DEVNULL)
        options = f"-p {POSTGRES} -h 127.0.0.1 -k {data} -c fsync=off"
        self.start("postgres", POSTGRES, f"postgres -D {data} {options}")
        address = ["-h", "127.0.0.1", "-p", str(POSTGRES), "-U", "postgres"]
        while subprocess.run(["pg_isready", "-q", *address], check=False).returncode:
            time.sleep(0.1)
        self.run("createuser", *address, self.database)
        self.run("createdb", *address, "-O", self.database, self.database)
        self.sql((HERE / "work.sql").read_text())

    def database_url(self) -> str:
        """Traces name the host as Compose does."""
        name = self.database
        return f"postgresql://{name}@postgres:{POSTGRES}/{name}?hostaddr=127.0.0.1"

    def sql(self, statements: str) -> None:
        self.run("psql", "-qX", self.database_url(), "-c", statements)

    def pids(self, *names: str) -> list[int]:
        """The processes of these names, or all that were started, and their children."""
        pids = [it.pid for name, it in list(self.processes.items()) if name in names or not names]
        for pid in list(pids):
            with suppress(OSError):
                pids += map(int, Path(f"/proc/{pid}/task/{pid}/children").read_text().split())
        return pids

    def stats(self, *names: str) -> list[list[str]]:
        """Of each process, the fields of its `stat` from the state on."""
        stats = []
        for pid in self.pids(*names):
            with suppress(OSError):
                stats.append(Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split())
        return stats

    def cpu_of(self, *names: str) -> float:
        ticks = sum(int(field) for fields in self.stats(*names) for field in fields[11:15])
        return ticks / os.sysconf("SC_CLK_TCK")

    def cpu_seconds(self) -> float:
        return self.ended_cpu_s + self.cpu_of()

    def wants_cpu(self) -> bool:
        return any(fields[0] in "RD" for fields in self.stats())

    def stay_first(self) -> None:
        """Never returns: every backend of PostgreSQL opens a session of its own."""
        while True:
            for pid in self.pids():
                with suppress(OSError):
                    if not Path(f"/proc/{pid}/autogroup").read_text().endswith("-20\n"):
                        put_first(pid)
            time.sleep(0.03)
