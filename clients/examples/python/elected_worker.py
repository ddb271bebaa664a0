"""Works whenever this process is the leader."""

import signal

import leasehold


def schedule(hold: leasehold.Hold) -> None:
    try:
        while True:
            print("leading with token", hold.require())  # Your work goes here.
            hold.wait_for_risk(1)  # Sleeps for a second, or until the work must stop.
    finally:
        print("stopped leading")


with leasehold.connect() as client:
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: client.close(timeout=20))  # Waits up to 20 seconds for the work to stop.
    print("campaigning")
    leadership = client.lead("scheduler", schedule)
    leadership.wait()
