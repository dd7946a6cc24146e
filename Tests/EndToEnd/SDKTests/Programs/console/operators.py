"""The two people who use the console.

The English operator has a wide screen and a mouse, and performs every test unless it is marked. The Chinese operator
has a narrow screen in dark mode and only the keyboard, and connects through the load balancer.
"""

from dataclasses import dataclass

import pytest
from playwright.sync_api import Page, expect

DOCUMENT_POSITION_FOLLOWING = 4

both_operators = pytest.mark.parametrize("language", ["en", "zh"])
chinese_operator = pytest.mark.parametrize("language", ["zh"])


@dataclass
class Operator:
    page: Page
    url: str
    language: str
    has_mouse: bool

    def localized(self, english, chinese):
        return english if self.language == "en" else chinese

    def tab_to(self, target):
        handle = target.element_handle()
        for _ in range(150):
            position = handle.evaluate("target => document.activeElement.compareDocumentPosition(target)")
            if position == 0:
                return
            self.page.keyboard.press("Tab" if position & DOCUMENT_POSITION_FOLLOWING else "Shift+Tab")
        raise AssertionError(f"the keyboard cannot reach {target}")

    def activate(self, target, key="Enter"):
        if self.has_mouse:
            target.click()
        else:
            self.tab_to(target)
            self.page.keyboard.press(key)

    def press(self, english, chinese, within="#page"):
        name = self.localized(english, chinese)
        self.activate(self.page.locator(within).get_by_role("button", name=name, exact=True))

    def fill(self, selector, text):
        self.activate(self.page.locator(selector), "End")
        self.page.keyboard.press("Control+A")
        self.page.keyboard.insert_text(text)

    def toggle(self, value):
        self.activate(self.page.locator(f"dialog [value='{value}']"), "Space")

    def enter(self, values):
        """Fills in the dialog's fields by name, including the advanced ones."""
        for fold in self.page.locator("dialog details:not([open]) summary").all():
            self.activate(fold)
        for name, value in values.items():
            field = f"dialog [name='{name}']"
            if self.page.locator(field).first.get_attribute("type") in ("radio", "checkbox"):
                self.page.check(f"{field}[value='{value}']")
            else:
                self.page.fill(field, value)

    def expand_banner(self):
        toggle = self.page.locator("#problems > [aria-expanded=false]")
        expect(toggle).to_be_attached()
        if toggle.is_visible():
            self.activate(toggle)

    def open(self, view):
        self.activate(self.page.locator(f"nav a[href='#/{view}']"))

    def submit(self):
        self.activate(self.page.locator("dialog [type=submit]"))

    def close_dialog(self):
        self.activate(self.page.locator("dialog .actions [type=button]"))

    def confirm(self):
        self.submit()
        result = self.page.wait_for_selector("#outcome, .field-errors p, .form-error p")
        assert result.get_attribute("id") == "outcome", result.text_content()
        self.close_dialog()

    def log_in(self, key):
        self.fill("#key", key)
        self.page.keyboard.press("Enter")

    def expect_text(self, selector, text):
        expect(self.page.locator(selector).first).to_contain_text(text)

    def check_no_overflow(self):
        cut = self.page.evaluate("""[...document.querySelectorAll("html, dialog, article, .card, .tile, td")]
            .filter(box => box.scrollWidth > box.clientWidth + 1).map(box => box.id || box.tagName)""")
        assert not cut, f"cut off in {self.page.url} at {self.page.viewport_size}: {cut}"
