"""Draws the CPU table as an SVG bar chart."""

WIDTH = 760
MARGIN = 20
BARS_LEFT = 250
BARS_WIDTH = 360
ROWS_TOP = 60
ROW_HEIGHT = 50

BLUE = "#2f7fe0"
GRAY = "#8c959f"

# The chart has its own background, because the page around it may not follow the reader's color scheme.
STYLE = """<style>
text { font: 14px sans-serif; fill: #1f2328 }
.background { fill: #ffffff; stroke: #8c959f }
@media (prefers-color-scheme: dark) { text { fill: #e6edf3 } .background { fill: #0d1117 } }
</style>"""


def draw(table):
    height = ROWS_TOP + ROW_HEIGHT * len(table.rows)
    largest = max(row.figures["wxkeeper"] for row in table.rows)
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" viewBox="0 0 {WIDTH} {height}">',
        STYLE,
        f'<rect class="background" x="0.5" y="0.5" width="{WIDTH - 1}" height="{height - 1}" rx="6"/>',
        text(MARGIN, 32, f'<tspan font-weight="bold">{table.title}</tspan> (lower is better)'),
        *draw_key(490, "wxkeeper", BLUE),
        *draw_key(600, "nginx", GRAY),
    ]
    for index, row in enumerate(table.rows):
        lines += draw_row(row, top=ROWS_TOP + index * ROW_HEIGHT, scale=BARS_WIDTH / largest)
    return "\n".join(lines) + "\n</svg>\n"


def draw_key(left, label, color):
    return [box(left, 21, width=12, height=12, color=color), text(left + 18, 32, label)]


def draw_row(row, top, scale):
    ours = row.figures["wxkeeper"] * scale
    theirs = row.figures["nginx"] * scale
    return [
        text(MARGIN, top + 15, row.title),
        box(BARS_LEFT, top, width=ours, height=20, color=BLUE),
        box(BARS_LEFT, top + 22, width=theirs, height=8, color=GRAY),
        text(BARS_LEFT + BARS_WIDTH + MARGIN, top + 15, row.cell("wxkeeper")),
    ]


def box(left, top, width, height, color):
    return f'<rect x="{left:.0f}" y="{top}" width="{width:.0f}" height="{height}" fill="{color}"/>'


def text(left, baseline, content):
    return f'<text x="{left:.0f}" y="{baseline}">{content}</text>'
