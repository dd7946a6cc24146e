"""Formats results as Markdown tables that also line up in a terminal."""

import os
import platform
from dataclasses import dataclass, field
from datetime import date

RESULTS_START = "<!-- The benchmark writes from here. -->"
RESULTS_END = "<!-- The benchmark writes up to here. -->"


@dataclass
class Row:
    """One measurement. The keys of `figures` and `notes` are "wxkeeper", and optionally "baseline" and "nginx"."""

    title: str
    unit: str
    figures: dict[str, float] = field(default_factory=dict)
    notes: dict[str, str] = field(default_factory=dict)

    def cell(self, column):
        text = quantity(self.figures[column], self.unit)
        return f"{text} ({self.notes[column]})" if self.notes else text


@dataclass
class Table:
    title: str
    rows: list[Row]

    def markdown(self, without=None):
        columns = [name for name in self.rows[0].figures if name != without]

        heading = [self.title, *columns]
        body = [[row.title, *map(row.cell, columns)] for row in self.rows]
        widths = [max(map(len, cells)) for cells in zip(heading, *body)]
        rule = ["-" * width for width in widths]
        return "\n".join(table_line(cells, widths) for cells in [heading, rule, *body])


def table_line(cells, widths):
    padded = [cell.ljust(width) for cell, width in zip(cells, widths)]
    return "| " + " | ".join(padded) + " |"


def quantity(value, unit):
    """For example 0.052 ms, 4.2 × or 3 350 ms."""
    if value < 10:
        return f"{value:.2g} {unit}"
    return f"{value:,.0f} {unit}".replace(",", " ")


def describe_run():
    system = platform.freedesktop_os_release()["PRETTY_NAME"]
    return f"Measured on {date.today()} with {len(os.sched_getaffinity(0))} {platform.machine()} cores and {system}."


def replace_results(page, tables):
    """Returns the page with new results. It leaves out the baseline, which would mean nothing to readers."""
    before, _ = page.split(RESULTS_START)
    _, after = page.split(RESULTS_END)
    results = [table.markdown(without="baseline") for table in tables]
    return before + "\n\n".join([RESULTS_START, describe_run(), *results, RESULTS_END]) + after
